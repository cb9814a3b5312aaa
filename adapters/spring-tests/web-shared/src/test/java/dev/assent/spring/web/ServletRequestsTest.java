package dev.assent.spring.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.sdk.Assent;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.TransactionAbortedException;
import dev.assent.spring.test.TestServices;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ResponseBody;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestClientException;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;

/** Tests servlet and Spring MVC request handling inside a propagated transaction. */
class ServletRequestsTest extends CallerTestBase {
    /** Endpoints that record a payment and then respond in different ways. */
    @Controller
    static class Endpoints {
        private final JdbcTemplate jdbc;
        private final Assent assent;

        Endpoints(JdbcTemplate jdbc, Assent assent) {
            this.jdbc = jdbc;
            this.assent = assent;
        }

        private void pay(String order) {
            jdbc.update("INSERT INTO entry VALUES (?)", order);
        }

        @GetMapping("/plain")
        @ResponseBody
        String plain() {
            pay("plain");
            return "paid";
        }

        @GetMapping("/forgets")
        @ResponseBody
        String forgets() {
            return assent.begin().toString();
        }

        @GetMapping("/talks")
        void largeHeader(HttpServletResponse response) {
            pay("talks");
            response.setHeader("X-Talk", "x".repeat(8_100));
        }

        @GetMapping("/status")
        void status() {
            pay("status");
            throw new ResponseStatusException(HttpStatus.CONFLICT, "sold out");
        }

        @GetMapping("/throws")
        void fail() {
            pay("throws");
            throw new IllegalStateException("sold out");
        }

        @GetMapping("/forwards")
        String forwards() {
            pay("forwards");
            return "forward:/plain";
        }

        @GetMapping("/flushes")
        void flushes(HttpServletResponse response) throws IOException {
            response.getWriter().write("p");
            response.flushBuffer();
            pay("flushes");
            response.getWriter().write("aid");
        }

        @GetMapping("/moved")
        void moved(HttpServletResponse response) throws IOException {
            response.sendRedirect("/plain");
        }

        @GetMapping("/moved-after-work")
        String movedAfterWork() {
            pay("moved");
            return "redirect:/plain";
        }

        @GetMapping("/later")
        @ResponseBody
        CompletableFuture<String> later() {
            pay("later");
            return CompletableFuture.completedFuture("paid");
        }

        @GetMapping("/elsewhere")
        @ResponseBody
        CompletableFuture<String> paysOnAnotherThread() {
            CompletableFuture<String> paid = CompletableFuture.supplyAsync(this::plain);
            // Make the other thread win the race against the refusal of asynchronous processing.
            paid.join();
            return paid;
        }

        @GetMapping("/handled")
        void handled() {
            pay("handled");
            throw new UnsupportedOperationException("sold out");
        }

        @GetMapping("/filtered")
        void convertedByAFilter() {
            pay("filtered");
            throw new ArithmeticException("sold out");
        }

        @GetMapping("/gone")
        void gone() {
            pay("gone");
            throw new ResponseStatusException(HttpStatus.GONE);
        }

        @GetMapping("/large")
        @ResponseBody
        String large() {
            return "x".repeat(5_000);
        }

        @ExceptionHandler(UnsupportedOperationException.class)
        @ResponseBody
        String errorCode() {
            return "SOLD_OUT";
        }

        @GetMapping("/streams")
        ResponseEntity<StreamingResponseBody> streams() {
            pay("streams");
            return ResponseEntity.ok(out -> out.write('p'));
        }

        @GetMapping("/goes-on")
        @ResponseBody
        String leavesTaskRunning() {
            pay("goes-on");
            Executor threads = work -> new Thread(work).start();
            assent.wrap(threads).execute(Endpoints::awaitTheEnd);
            return "paid; this body is longer than the error body, so a stale length or trailing bytes would show: "
                    + "x".repeat(1_000);
        }

        private static final CountDownLatch END = new CountDownLatch(1);

        private static void awaitTheEnd() {
            try {
                END.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private record Response(int status, String body) {}

    @AfterAll
    static void endTasks() {
        Endpoints.END.countDown();
    }

    private Response get(String path) {
        return restClient.get().uri(shipping + path).exchange((request, response) -> {
            // A missing header means that the container sent the headers too early, so downstream work is not
            // reported.
            boolean hasCallReport = response.getHeaders().getFirst("assent-report") != null
                    || response.getHeaders().getFirst("assent-undone") != null;
            assertThat(hasCallReport).isEqualTo(GlobalTransaction.current().isPresent());
            return new Response(response.getStatusCode().value(), String.valueOf(response.bodyTo(String.class)));
        });
    }

    private static String paid() {
        return String.join(" ", Database.committed());
    }

    @Test
    void forwardedRequestRunsInItsTransaction() throws Exception {
        assertThat(assent.transact(tx -> get("/forwards")).value()).isEqualTo(new Response(200, "paid"));
        assertThat(paid()).isEqualTo("forwards plain");
    }

    // Otherwise the container would send the response before the call report is known, and the caller would log a
    // warning.
    @Test
    void flushedResponseIsHeldUntilTheRequestEnds() throws Exception {
        assertThat(assent.transact(tx -> get("/flushes")).value()).isEqualTo(new Response(200, "paid"));
        assertThat(paid()).isEqualTo("flushes");
    }

    // Otherwise the next request on the thread would join the leaked transaction and be rolled back.
    @Test
    void transactionLeakedByARequestEndsWithThatRequest() {
        assertThat(get("/forgets").status()).isEqualTo(200);
        assertThat(get("/plain")).isEqualTo(new Response(200, "paid"));
        assertThat(paid()).isEqualTo("plain");
    }

    /** Tomcat sends at most 8 KiB of headers, and a call report can take 7,000 bytes. */
    @Test
    void callReportThatExceedsTheHeaderLimitAbortsTheTransaction() {
        assertThatThrownBy(() -> assent.run(tx -> assertThatThrownBy(() -> restClient
                                .get()
                                .uri(shipping + "/talks")
                                .retrieve()
                                .toBodilessEntity())
                        .isInstanceOf(RestClientException.class)))
                .isInstanceOf(TransactionAbortedException.class);
        assertThat(paid()).isEmpty();
    }

    /** Spring reports the first failure with sendError and rethrows the second. Both get the container's error page. */
    @ParameterizedTest
    @ValueSource(strings = {"/status", "/throws"})
    void failedRequestInAnAttemptIsRolledBackAndReturnsItsErrorPage(String path) throws Exception {
        Response failed = assent.transact(tx -> {
                    add("mine");
                    return tx.attempt(() -> get(path));
                })
                .value();
        assertThat(failed.status()).isEqualTo(path.equals("/status") ? 409 : 500);
        assertThat(failed.body()).contains("\"path\":\"" + path + "\"");
        assertThat(paid()).isEqualTo("mine");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/later", "/elsewhere", "/streams"})
    void asyncProcessingIsRejectedOnlyInsideATransaction(String path) {
        assertThat(get(path).status()).isEqualTo(200);
        Database.clear();
        assertThatThrownBy(() -> assent.run(tx -> assertThat(get(path).status()).isEqualTo(500)))
                .isInstanceOf(TransactionAbortedException.class);
        assertThat(paid()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/handled", "/filtered"})
    void exceptionBehindStatus200AbortsUnlessTheCallIsAnAttempt(String path) throws Exception {
        Response handled = new Response(200, "SOLD_OUT");

        assertThatThrownBy(() -> assent.run(tx -> assertThat(get(path)).isEqualTo(handled)))
                .isInstanceOf(TransactionAbortedException.class);
        assent.run(tx -> {
            assertThat(tx.attempt(() -> get(path))).isEqualTo(handled);
            get("/plain");
        });

        assertThat(paid()).isEqualTo("plain");
    }

    @Test
    void rejectionReplacesTheServiceResponse() {
        assertThatThrownBy(() -> assent.run(tx -> {
                    Response refused = get("/goes-on");
                    assertThat(refused.status()).isEqualTo(409);
                    assertThat(refused.body()).endsWith("is still running").doesNotContain("paid");
                }))
                .isInstanceOf(TransactionAbortedException.class);
        assertThat(paid()).isEmpty();
    }

    // Otherwise a missing trailing slash would be enough to abort a transaction.
    @Test
    void clientMayFollowARedirect() throws Exception {
        assertThat(assent.transact(tx -> get("/moved")).value()).isEqualTo(new Response(200, "paid"));
        assertThat(paid()).isEqualTo("plain");
    }

    // Otherwise the call report of the second request would hide the work of the first.
    @Test
    void followingARedirectAfterWorkIsRejected() {
        assertThatThrownBy(() -> assent.run(
                        tx -> assertThat(get("/moved-after-work").status()).isEqualTo(409)))
                .isInstanceOf(TransactionAbortedException.class);
        assertThat(paid()).isEmpty();
    }

    @Test
    void acceptedStatusUndoesTheCallAndLetsTheRestCommit() {
        assent.run(tx -> {
            get("/plain");
            assertThat(get("/gone").status()).isEqualTo(410);
        });
        assertThat(paid()).isEqualTo("plain");
    }

    @Test
    void otherErrorStatusAbortsEvenIfTheCalleeUndidItsWork() {
        assertAborts(tx -> assertThat(get("/status").status()).isEqualTo(409));
    }

    @Test
    void authenticatedRequestTakesPart() {
        assertTakesPart(id -> restClient
                .post()
                .uri(shipping + "/secure/" + id)
                .headers(headers -> headers.setBasicAuth("user", "secret"))
                .retrieve()
                .toBodilessEntity());
    }

    // Otherwise the client would follow the redirect and take the login page for the answer.
    @Test
    void redirectToALoginPageAborts() {
        assertAborts(tx -> restClient
                .post()
                .uri(shipping + "/secure/anonymous")
                .accept(MediaType.TEXT_HTML)
                .exchange((request, response) -> response.getStatusCode()));
    }

    @Test
    void pathThatRequiresATransactionRefusesAClientThatIsNoBean() {
        assertThatThrownBy(
                        () -> assent.run(tx -> new RestTemplate().postForLocation(shipping + "/required/alone", null)))
                .isInstanceOfSatisfying(
                        HttpClientErrorException.class,
                        refused -> assertThat(refused.getStatusCode().value()).isEqualTo(428));
        assertTakesPart(id ->
                restClient.post().uri(shipping + "/required/" + id).retrieve().toBodilessEntity());
    }

    @Test
    @Tag("full")
    void webFluxServerRefusesATransaction(@Autowired TestServices services) {
        try (ConfigurableApplicationContext reactive = services.start(
                ReactiveApplication.class, Database.pairs("reactive", "spring.main.web-application-type=reactive"))) {
            assertAborts(tx -> assertThatThrownBy(() -> restClient
                            .get()
                            .uri(TestServices.url(reactive))
                            .retrieve()
                            .toBodilessEntity())
                    .isInstanceOf(HttpServerErrorException.NotImplemented.class));
        }
    }

    @EnableAutoConfiguration
    static class ReactiveApplication {}
}
