package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.cli.console.Console;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.proto.tls.TlsFiles;
import dev.assent.proto.v1.BeginRequest;
import dev.assent.proto.v1.CoordinatorServiceGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Attacks a console that holds a user's certificate, with the requests that a hostile web page can cause. */
@ExtendWith(TlsCluster.Shared.class)
class ConsoleSecurityTest {
    private static final String SCRIPT = "\"><script>alert(1)</script>";

    private final TlsCluster cluster;

    @SuppressWarnings("NullAway.Init")
    private Console console;

    private String host = "";
    private String cookie = "";
    private String xid = "";

    ConsoleSecurityTest(TlsCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void begin() {
        try (AdminChannels orders = new AdminChannels(TlsCluster.TIMEOUT, cluster.credentials("service/orders"))) {
            xid = CoordinatorServiceGrpc.newBlockingStub(orders.channel(cluster.leader()))
                    .begin(BeginRequest.newBuilder().setTimeoutMillis(120_000).build())
                    .getXid();
        }
    }

    @AfterEach
    void stop() {
        console.close();
        assertThat(cluster.command("user/ann", "tx", "rollback", xid, "--reason=the test is over")
                        .exitCode())
                .isZero();
    }

    @Test
    void linkWorksOnceAndNothingWorksWithoutIt_T14() throws IOException {
        start("user/ann", "127.0.0.1");
        String link = URI.create(console.url()).getRawQuery();
        assertThat(get("/transactions")).startsWith("HTTP/1.1 401").doesNotContain(xid);
        assertThat(get("/?token=guess")).startsWith("HTTP/1.1 401");

        assertThat(get("/?" + link)).contains("HttpOnly", "SameSite=Strict");
        assertThat(get("/?" + link)).startsWith("HTTP/1.1 401");
        logIn();
        assertThat(get("/transactions")).contains(xid, "default-src 'self'", "frame-ancestors 'none'");
        assertThat(get("/services")).startsWith("HTTP/1.1 200");
    }

    @Test
    void otherSitesCannotActOrReadAndScriptsAreEscaped_T14() throws IOException {
        start("user/ann", "127.0.0.1");
        logIn();
        String form = confirmRollback(SCRIPT);
        String rebound = host.replace("127.0.0.1", "evil.test");

        for (String origin :
                List.of("Origin: http://evil.test\r\n", "Origin: http://127.0.0.1:1\r\n", "Origin: null\r\n", "")) {
            assertThat(send("POST /action", host, origin, form)).as(origin).startsWith("HTTP/1.1 403");
        }
        assertThat(send("POST /action", rebound, "Origin: http://" + rebound + "\r\n", form))
                .startsWith("HTTP/1.1 403");
        assertThat(send("GET /transactions", rebound, "", ""))
                .startsWith("HTTP/1.1 403")
                .doesNotContain(xid);
        get("/action?do=rollback&xid=" + xid + "&" + form);
        assertThat(state()).isEqualTo("ACTIVE");

        assertThat(post(form)).contains("Done for 1 transaction.");
        assertThat(state()).startsWith("ABORT");
        assertThat(post(form)).as("a repeated confirmation").startsWith("HTTP/1.1 409");
        String encoded = URLEncoder.encode(SCRIPT, StandardCharsets.UTF_8);
        for (String page : List.of(
                "/audit",
                "/transaction?xid=" + xid,
                "/transactions?owner=" + encoded,
                "/transactions?state=" + encoded)) {
            assertThat(get(page)).as(page).contains("&lt;script&gt;").doesNotContain("<script>");
        }
        assertThat(get("/audit")).contains("spiffe://shop/user/ann");
    }

    /** A browser sends a cookie to every port of the host, but only below the cookie's path. */
    @Test
    void cookieIsLimitedToASecretPath_T14() throws IOException {
        start("user/ann", "127.0.0.1");
        String login = get("/?" + URI.create(console.url()).getRawQuery());
        String home = find("Path=(/[\\w-]{32}/);", login);
        assertThat(find("(?i)location: (\\S+)", login)).isEqualTo(home);
        assertThat(get("/") + console.url()).doesNotContain(home);
        assertThat(get(home)).startsWith("HTTP/1.1 401");

        logIn();
        for (String page :
                List.of("", "transactions", "transaction?xid=" + xid, "services", "action?do=rollback&xid=" + xid)) {
            assertThat(get(home + page)).startsWith("HTTP/1.1 200").doesNotContain("=\"/t", "href=\"/", "action=\"/");
        }
        assertThat(get(home + "console.js")).startsWith("HTTP/1.1 200");
    }

    @Test
    void roleOfTheCertificateApplies() throws IOException {
        start("user/vera", "127.0.0.1");
        logIn();

        assertThat(post(confirmRollback("a viewer's attempt"))).contains("Done for 0 of 1 transaction.");
        assertThat(state()).isEqualTo("ACTIVE");
    }

    @Test
    void consoleOnANetworkAddressIsReadOnly() throws IOException {
        start("user/ann", "0.0.0.0");

        assertThat(get("/transaction?xid=" + xid)).startsWith("HTTP/1.1 200").doesNotContain("/action");
        assertThat(get("/action?do=rollback&xid=" + xid)).startsWith("HTTP/1.1 403");
        assertThat(post("plan=x&reason=y")).startsWith("HTTP/1.1 403");
    }

    private void start(String user, String address) throws IOException {
        console = Console.start(
                new Console.Settings(
                        new InetSocketAddress(address, 0),
                        Set.of(),
                        Optional.of(TlsFiles.in(cluster.certificates(user)).read()),
                        link -> {}),
                new AdminChannels(TlsCluster.TIMEOUT, cluster.credentials(user)),
                List.of(cluster.leader()));
        host = "127.0.0.1:" + URI.create(console.url()).getPort();
    }

    private void logIn() throws IOException {
        cookie = find(
                "(?i)set-cookie: ([^;]+)", get("/?" + URI.create(console.url()).getRawQuery()));
    }

    private String confirmRollback(String reason) throws IOException {
        return "plan=" + find("name=\"plan\" value=\"([^\"]+)", get("/action?do=rollback&xid=" + xid)) + "&reason="
                + URLEncoder.encode(reason, StandardCharsets.UTF_8);
    }

    private String state() {
        return find(
                "\"state\" : \"(\\w+)",
                cluster.command("user/vera", "tx", "show", xid, "--json").output());
    }

    private static String find(String pattern, String text) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as(text).isTrue();
        return matcher.group(1);
    }

    private String get(String path) throws IOException {
        return send("GET " + path, host, "", "");
    }

    private String post(String form) throws IOException {
        return send("POST /action", host, "Origin: http://" + host + "\r\n", form);
    }

    /** Uses a socket, because HTTP clients do not let a caller set the Host header. */
    private String send(String request, String hostHeader, String headers, String body) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", URI.create(console.url()).getPort())) {
            String text = request + " HTTP/1.1\r\nHost: " + hostHeader + "\r\nCookie: " + cookie + "\r\n" + headers
                    + "Connection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
            socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
