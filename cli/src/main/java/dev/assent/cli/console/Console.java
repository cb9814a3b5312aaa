package dev.assent.cli.console;

import com.samskivert.mustache.Mustache;
import com.samskivert.mustache.Template;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.assent.cli.CommandFailedException;
import dev.assent.cli.ExitCode;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.coordinator.config.Member;
import dev.assent.coordinator.util.Problem;
import dev.assent.proto.tls.TlsMaterial;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The console's HTTP server. It is an ordinary client of the cluster, so roles and the audit log apply to it. Pages are
 * rendered here, and one small script reloads their live parts. Thread-safe.
 */
public final class Console implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Console.class);
    private static final int THREADS = 4;
    private static final int MAX_FORM_BYTES = 16_384;
    private static final String POLICY =
            "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'";
    private static final Map<String, String> ASSETS =
            Map.of("/console.css", "text/css", "/console.js", "text/javascript", "/icon.svg", "image/svg+xml");
    private static final Mustache.Compiler TEMPLATES = Mustache.compiler()
            .defaultValue("")
            .emptyStringIsFalse(true)
            .withLoader(name -> new StringReader(resource(name + ".html")));

    /**
     * The settings of a console.
     *
     * @param address where to listen; any address but a loopback address makes the console read-only, without a login
     * @param hostNames further names by which browsers may address the console, in lowercase
     * @param certificate the certificate of the channels; with one, a browser must present the one-time token
     * @param onLogin receives the next link whenever one is used
     */
    public record Settings(
            InetSocketAddress address,
            Set<String> hostNames,
            Optional<TlsMaterial> certificate,
            Consumer<String> onLogin) {}

    private final Settings settings;
    private final boolean isReadOnly;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private final ConsoleGuard guard;
    private final ClusterWatcher cluster;
    private final ClusterPages clusterPages;
    private final TransactionPages transactions;
    private final ActionPages actions;
    private final Map<String, Template> templates = new ConcurrentHashMap<>();

    private Console(Settings settings, HttpServer server, AdminChannels channels, Collection<String> nodes) {
        this.settings = settings;
        this.server = server;
        this.isReadOnly = !settings.address().getAddress().isLoopbackAddress();
        Set<String> names = new HashSet<>(List.of("localhost", "127.0.0.1", "[::1]"));
        names.add(Member.address(settings.address().getHostString(), 0).replaceFirst(":0$", ""));
        names.addAll(settings.hostNames());
        this.guard = new ConsoleGuard(
                names, server.getAddress().getPort(), settings.certificate().isPresent() && !isReadOnly);
        this.cluster = new ClusterWatcher(channels, nodes, settings.certificate());
        this.clusterPages = new ClusterPages(cluster);
        this.transactions = new TransactionPages(cluster);
        this.actions = new ActionPages(cluster);
    }

    /**
     * Starts a console, which then owns the channels.
     *
     * @throws IOException if the address is not available
     */
    public static Console start(Settings settings, AdminChannels channels, Collection<String> nodes)
            throws IOException {
        // By default, a client that never completes its request would hold one of the few threads indefinitely.
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "10");
        Console console = new Console(settings, HttpServer.create(settings.address(), 0), channels, nodes);
        console.server.createContext("/", console::serve);
        console.server.setExecutor(console.threads);
        console.cluster.start();
        console.server.start();
        return console;
    }

    /**
     * Starts a console for a cluster without TLS. It needs no login, because every local user can already reach such a
     * cluster. Uses a free port if the given one is taken.
     */
    public static Console startWithoutTls(int port, Collection<String> nodes) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getByName("127.0.0.1"), port);
        try {
            return start(
                    new Settings(address, Set.of(), Optional.empty(), link -> {}),
                    new AdminChannels(ClusterWatcher.DEADLINE),
                    nodes);
        } catch (BindException e) {
            if (port == 0) {
                throw e;
            }
            return startWithoutTls(0, nodes);
        }
    }

    /** Returns the link that opens the console. A link with a token works once. */
    public String url() {
        return "http://"
                + Member.address(
                        settings.address().getHostString(), server.getAddress().getPort()) + guard.loginPath();
    }

    /** Returns whether the console offers no actions. */
    public boolean isReadOnly() {
        return isReadOnly;
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
        cluster.close();
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            try {
                route(exchange);
            } catch (CommandFailedException e) {
                int status = e.exitCode() == ExitCode.UNREACHABLE ? 503 : e.exitCode() == ExitCode.USAGE ? 400 : 409;
                render(exchange, status, error(e.problem()).with("live", status == 503 && isGet(exchange)));
            } catch (RuntimeException e) {
                LOG.error("Could not render a console page: path={}", pathOf(exchange), e);
                render(
                        exchange,
                        500,
                        error(new Problem("The console could not render this page.", "", "See the console's log.")));
            }
        }
    }

    private void route(HttpExchange exchange) throws IOException {
        Headers request = exchange.getRequestHeaders();
        String path = pathOf(exchange);
        if (!guard.isOwnHost(request)) {
            send(exchange, 403, "text/plain", "Unknown host name. To allow it, start the console with --host-name.\n");
            return;
        }
        String assetType = ASSETS.get(path);
        Map<String, String> query = parse(exchange.getRequestURI().getRawQuery());
        if (assetType != null) {
            send(exchange, 200, assetType, resource(path.substring(1)));
        } else if (query.containsKey("token") && logIn(exchange, query.getOrDefault("token", ""))) {
            redirect(exchange, guard.home());
        } else if (!guard.isLoggedIn(request)) {
            send(exchange, 401, "text/html", html(Model.page("login", "Sign in")));
        } else if (path.equals("/action") && isReadOnly) {
            render(
                    exchange,
                    403,
                    error(new Problem(
                            "This console is read-only.",
                            "It listens on a network address.",
                            "Run ./assent console on your own machine.")));
        } else if (isGet(exchange)) {
            get(exchange, path, query);
        } else if (exchange.getRequestMethod().equals("POST")
                && path.equals("/action")
                && guard.isSameOrigin(request)) {
            byte[] form = exchange.getRequestBody().readNBytes(MAX_FORM_BYTES);
            render(exchange, 200, actions.run(parse(new String(form, StandardCharsets.UTF_8))));
        } else {
            send(exchange, 403, "text/plain", "Only the console's own pages may send actions.\n");
        }
    }

    private String pathOf(HttpExchange exchange) {
        return guard.belowHome(String.valueOf(exchange.getRequestURI().getRawPath()));
    }

    private static boolean isGet(HttpExchange exchange) {
        return exchange.getRequestMethod().equals("GET");
    }

    private boolean logIn(HttpExchange exchange, String token) {
        Optional<String> cookie = guard.logIn(token);
        cookie.ifPresent(value -> {
            exchange.getResponseHeaders().set("Set-Cookie", value);
            settings.onLogin().accept(url());
        });
        return cookie.isPresent();
    }

    private void get(HttpExchange exchange, String path, Map<String, String> query) throws IOException {
        Model page = switch (path) {
            case "/" -> clusterPages.overview();
            case "/transactions" -> transactions.list(query);
            case "/transaction" ->
                transactions.one(query.getOrDefault("xid", "").strip());
            case "/services" -> clusterPages.services();
            case "/audit" -> clusterPages.audit();
            case "/action" -> actions.confirm(query);
            default -> null;
        };
        if (page == null) {
            render(exchange, 404, error(new Problem("This page does not exist.", "", "Choose a page from the menu.")));
        } else {
            render(exchange, 200, page);
        }
    }

    private static Model error(Problem problem) {
        return Model.page("error", "Error")
                .with("what", problem.what())
                .with("why", problem.why())
                .with("remedy", problem.remedy());
    }

    private void render(HttpExchange exchange, int status, Model page) throws IOException {
        String path = pathOf(exchange);
        String section = path.equals("/transaction") || path.equals("/action") ? "/transactions" : path;
        List<Model> menu = List.of(
                menuItem("Overview", "/", section),
                menuItem("Transactions", "/transactions", section),
                menuItem("Services", "/services", section),
                menuItem("Audit", "/audit", section));
        page.with("menu", menu).with("cluster", cluster.latest().name()).with("readOnly", isReadOnly);
        send(exchange, status, "text/html", html(page));
    }

    private static Model menuItem(String label, String path, String current) {
        return Model.of("label", label).with("href", "." + path).with("current", path.equals(current));
    }

    private String html(Model page) {
        return templates
                .computeIfAbsent(
                        String.valueOf(page.get("template")),
                        name -> TEMPLATES.compile("{{>top}}{{>" + name + "}}{{>bottom}}"))
                .execute(page);
    }

    private static void redirect(HttpExchange exchange, String path) throws IOException {
        exchange.getResponseHeaders().set("Location", path);
        send(exchange, 303, "text/plain", "See " + path + "\n");
    }

    private static void send(HttpExchange exchange, int status, String type, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        Headers response = exchange.getResponseHeaders();
        response.set("Content-Type", type + "; charset=utf-8");
        response.set("Content-Security-Policy", POLICY);
        response.set("X-Content-Type-Options", "nosniff");
        response.set("Referrer-Policy", "same-origin");
        response.set("Cache-Control", "no-store");
        boolean isHead = exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(status, isHead ? -1 : body.length);
        if (!isHead) {
            exchange.getResponseBody().write(body);
        }
    }

    private static Map<String, String> parse(@Nullable String form) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String pair : Objects.requireNonNullElse(form, "").split("&", -1)) {
            String[] parts = pair.split("=", 2);
            try {
                values.put(parts[0], parts.length < 2 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
            } catch (IllegalArgumentException e) {
                throw new CommandFailedException(
                        ExitCode.USAGE, new Problem("The request is malformed.", "", "Go back and try again."), e);
            }
        }
        return values;
    }

    private static String resource(String name) {
        try (InputStream in = Objects.requireNonNull(Console.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
