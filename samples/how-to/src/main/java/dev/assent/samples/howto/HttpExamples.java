package dev.assent.samples.howto;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.assent.sdk.Assent;
import dev.assent.sdk.http.IncomingCall;
import dev.assent.sdk.http.OutgoingCall;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;

/** Examples of propagating a transaction with the JDK's HTTP client and server. */
final class HttpExamples {
    private HttpExamples() {}

    /** Handles a request and returns the response status without sending the response. */
    interface Shelf {
        int take(HttpExchange exchange) throws IOException;
    }

    // begin http-client
    static HttpResponse<String> post(Assent assent, HttpClient client, URI uri, String body)
            throws IOException, InterruptedException {
        OutgoingCall call = assent.frameworkSupport().outgoingCall("POST", uri);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri).POST(BodyPublishers.ofString(body));
        call.headers().forEach(request::setHeader);
        call.remaining().ifPresent(request::timeout);
        try {
            HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
            call.completed(response.statusCode(), response.headers()::allValues);
            return response;
        } catch (IOException | InterruptedException e) {
            call.failed(e);
            throw e;
        }
    }
    // end

    static void serve(Assent assent, HttpServer server, Shelf shelf) {
        // begin http-server
        server.createContext("/shelf", exchange -> {
            try (exchange) {
                IncomingCall call =
                        assent.frameworkSupport().incomingCall("POST /shelf", exchange.getRequestHeaders()::get);
                IncomingCall.Result ending = call.run(exchange.getResponseHeaders()::set, () -> shelf.take(exchange));
                exchange.sendResponseHeaders(ending.status(), -1);
            }
        });
        // end
    }
}
