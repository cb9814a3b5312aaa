package dev.assent.cli.console;

import com.sun.net.httpserver.Headers;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which HTTP requests the console serves. The console acts with the user's certificate, so other web sites in
 * the user's browser and other users of the machine must not reach it. Thread-safe.
 */
final class ConsoleGuard {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Set<String> hostNames;
    private final boolean needsLogin;
    private final String cookie;
    private final String home = "/" + secret() + "/";
    private String token = secret();

    /** @param port distinguishes the cookies of several consoles, because browsers ignore the port of a cookie */
    ConsoleGuard(Set<String> hostNames, int port, boolean needsLogin) {
        this.hostNames = Set.copyOf(hostNames);
        this.needsLogin = needsLogin;
        this.cookie = "assent-console-" + port + "=" + secret();
    }

    static String secret() {
        byte[] bytes = new byte[24];
        RANDOM.nextBytes(bytes);
        return Base64.getUrlEncoder().encodeToString(bytes);
    }

    /** Returns whether the request names this console. A site that rebinds its DNS name to 127.0.0.1 does not. */
    boolean isOwnHost(Headers request) {
        String host = String.valueOf(request.getFirst("Host")).toLowerCase(Locale.ROOT);
        return hostNames.contains(host.replaceFirst(":\\d{1,5}$", ""));
    }

    /** Returns whether a page of this console sent the request. Browsers send the origin with every POST. */
    boolean isSameOrigin(Headers request) {
        return ("http://" + request.getFirst("Host")).equalsIgnoreCase(request.getFirst("Origin"));
    }

    boolean isLoggedIn(Headers request) {
        return !needsLogin
                || request.getOrDefault("Cookie", List.of()).stream()
                        .flatMap(header -> Arrays.stream(header.split(";", -1)))
                        .anyMatch(sent -> isEqual(sent.strip(), cookie));
    }

    /**
     * Returns the path of the first page after a login. Browsers send a cookie to every port of a host, but only below
     * its path, which other local servers cannot guess. All links must therefore be relative.
     */
    String home() {
        return home;
    }

    /** Returns the path without the secret prefix, if it has that. */
    String belowHome(String path) {
        boolean isBelow = path.length() >= home.length() && isEqual(path.substring(0, home.length()), home);
        return isBelow ? path.substring(home.length() - 1) : path;
    }

    /** Returns the path that a browser must open first. It changes with each login. */
    synchronized String loginPath() {
        return needsLogin ? "/?token=" + token : "/";
    }

    /** Exchanges the token for a {@code Set-Cookie} value, once. The browser's history then permits no login. */
    synchronized Optional<String> logIn(String sent) {
        if (!needsLogin || !isEqual(sent, token)) {
            return Optional.empty();
        }
        token = secret();
        return Optional.of(cookie + "; Path=" + home + "; HttpOnly; SameSite=Strict");
    }

    private static boolean isEqual(String sent, String secret) {
        return MessageDigest.isEqual(secret.getBytes(StandardCharsets.UTF_8), sent.getBytes(StandardCharsets.UTF_8));
    }
}
