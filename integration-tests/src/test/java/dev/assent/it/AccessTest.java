package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.cli.node.InProcessCli;
import dev.assent.coordinator.security.AccessRules;
import dev.assent.coordinator.session.MemoryBudget;
import dev.assent.it.HostileClient.Session;
import dev.assent.proto.tls.Pem;
import dev.assent.proto.v1.ListAuditRequest;
import dev.assent.testkit.Await;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.ECPrivateKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Object;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests what each certificate may do, and that it can lose that right while it is connected. */
@ExtendWith(TlsCluster.Shared.class)
class AccessTest {
    private static final String ANY = "Check Watch ServerReflectionInfo";
    private static final String VIEWER =
            ANY + " GetOutcome GetTransaction ListTransactions GetActivity ListAudit GetNode GetStatus";
    private static final String OPERATOR = VIEWER + " Rollback Retry Abandon Settle TransferLeadership";

    /** Written independently of {@link AccessRules}. */
    private static final Map<String, String> ALLOWED = Map.of(
            "node/node-2",
            ANY + " GetNode GetStatus GetLogsOf",
            "service/stranger/roles",
            ANY + " Connect Obey Begin Commit Rollback GetOutcome",
            "user/vera",
            VIEWER,
            "user/ann",
            OPERATOR,
            "user/admin",
            OPERATOR + " PledgeInit CompleteInit JoinCluster ChangeMembers AddFault ListFaults ClearFaults",
            "user/unlisted",
            "");

    private static final MethodDescriptor.Marshaller<String> EMPTY = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(new byte[0]);
        }

        @Override
        public String parse(InputStream stream) {
            return "";
        }
    };

    private final TlsCluster cluster;
    private final List<HostileClient> clients = new ArrayList<>();

    @TempDir
    private Path directory;

    AccessTest(TlsCluster cluster) {
        this.cluster = cluster;
    }

    @AfterEach
    void disconnect() {
        clients.forEach(HostileClient::close);
    }

    private HostileClient client(String address, String path, Path certificates) {
        HostileClient client = new HostileClient(address, path, TlsCluster.credentials(certificates));
        clients.add(client);
        return client;
    }

    /** Starts a call. The future completes with its first response or its end. */
    private static CompletableFuture<Status.Code> call(HostileClient client, String method, boolean sendsRequest) {
        ClientCall<String, String> call = client.channel()
                .newCall(
                        MethodDescriptor.newBuilder(EMPTY, EMPTY)
                                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                                .setFullMethodName(method)
                                .build(),
                        CallOptions.DEFAULT);
        CompletableFuture<Status.Code> result = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(String response) {
                        result.complete(Status.Code.OK);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        result.complete(status.getCode());
                    }
                },
                new Metadata());
        call.request(1);
        if (sendsRequest) {
            call.sendMessage("");
            call.halfClose();
        }
        return result;
    }

    @Test
    void everyRoleMayCallExactlyItsMethods_T8() throws Exception {
        List<String> methods = Stream.concat(
                        RpcCatalog.SERVICES.stream(),
                        Stream.of(HealthGrpc.getServiceDescriptor(), ServerReflectionGrpc.getServiceDescriptor()))
                .flatMap(service -> service.getMethods().stream())
                .map(MethodDescriptor::getFullMethodName)
                .toList();
        assertThat(AccessRules.CALLS.keySet()).containsExactlyInAnyOrderElementsOf(methods);

        for (Map.Entry<String, String> role : ALLOWED.entrySet()) {
            HostileClient client = client(cluster.leader(), role.getKey(), cluster.certificates(role.getKey()));
            List<String> allowed = new ArrayList<>();
            for (String method : methods) {
                if (call(client, method, true).get(TlsCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        != Status.Code.PERMISSION_DENIED) {
                    allowed.add(MethodDescriptor.extractBareMethodName(method));
                }
            }
            assertThat(allowed)
                    .as(role.getKey())
                    .containsExactlyInAnyOrderElementsOf(
                            Stream.of(role.getValue().split(" ", -1))
                                    .filter(name -> !name.isEmpty())
                                    .toList());
        }
    }

    @Test
    void oneIdentityGetsHalfOfTheStreams_T7() throws Exception {
        int quota = Math.min(4_096, MemoryBudget.ofHeap().maxAccounts() / 2);
        HostileClient greedy =
                client(cluster.leader(), "service/stranger/greedy", cluster.certificates("service/stranger/greedy"));
        // Streams without a hello hold a slot too.
        for (int i = 0; i < quota; i++) {
            var unused = call(greedy, "assent.v1.ParticipantService/Connect", false);
        }

        // Calls that wait for their connection start in any order.
        Await.that(
                "the quota is reached",
                TlsCluster.TIMEOUT,
                () -> greedy.open(greedy.hello()).handshake().equals("OVERLOADED"));
        assertThat(stream("service/orders", cluster.certificates("service/orders"))
                        .handshake())
                .isEqualTo("WELCOME");
        greedy.close();
        welcomed("service/stranger/greedy", cluster.certificates("service/stranger/greedy"));
    }

    private Session stream(String path, Path certificates) {
        HostileClient client = client(cluster.leader(), path, certificates);
        return client.open(client.hello());
    }

    private Session welcomed(String path, Path certificates) {
        List<Session> attempts = new ArrayList<>();
        Await.that("the node has read the grant of " + path, TlsCluster.TIMEOUT, () -> {
            attempts.add(0, stream(path, certificates));
            return attempts.get(0).handshake().equals("WELCOME");
        });
        return attempts.get(0);
    }

    private static String serialOf(Path certificates) throws Exception {
        BigInteger serial =
                Pem.certificates(certificates.resolve("tls.crt")).get(0).getSerialNumber();
        return '"' + serial.toString(16) + '"';
    }

    @Test
    void connectionIsClosedWhenItsCertificateLosesAccess_T9() throws Exception {
        String grants = """
            spiffe://shop/service/removed: {role: service}
            spiffe://shop/service/reduced: {role: service, serves: [a, b]}
            """;
        TestCertificates retired = new TestCertificates("retired");
        Files.writeString(
                retired.issue(directory, "service/stranger/old").resolve("ca.crt"),
                cluster.authority().root());
        cluster.edit("access.yaml", text -> text + grants);
        cluster.edit("ca.crt", text -> text + retired.root());
        Path stolen = cluster.certificates("service/stranger/stolen");
        Path stolenNode = cluster.certificates("node/stolen");
        List<CompletableFuture<?>> doomed = new ArrayList<>(List.of(
                welcomed("service/stranger/stolen", stolen).ended(),
                welcomed("service/removed", cluster.certificates("service/removed"))
                        .ended(),
                welcomed("service/reduced", cluster.certificates("service/reduced"))
                        .ended(),
                welcomed("service/stranger/old", directory).ended()));
        HostileClient peer = client(cluster.config(1).self().raftAddress(), "node/stolen", stolenNode);
        doomed.add(call(peer, "ratis.grpc.RaftServerProtocolService/appendEntries", false));
        Await.that(
                "the Raft port accepts the node",
                TlsCluster.TIMEOUT,
                () -> peer.channel().getState(true) == ConnectivityState.READY);
        Session bystander = welcomed("service/stranger/bystander", cluster.certificates("service/stranger/bystander"));
        assertThat(doomed).noneMatch(CompletableFuture::isDone);
        doomed.add(expiring().ended());

        String revoked = "revoked: [" + serialOf(stolen) + ", " + serialOf(stolenNode) + "]\n";
        cluster.edit(
                "access.yaml",
                text -> text.replace(
                        grants, "spiffe://shop/service/reduced: {role: service, serves: [a]}\n" + revoked));
        cluster.edit("ca.crt", text -> text.replace(retired.root(), ""));

        assertThat(doomed).allSatisfy(end -> assertThat(end).succeedsWithin(TlsCluster.TIMEOUT));
        assertThat(bystander.exchange(List.of())).isEmpty();
        assertThat(stream("service/stranger/stolen", stolen).handshake()).isEqualTo("DENIED");
    }

    /** Returns an open stream whose certificate is about to expire. A slow machine gets a longer validity. */
    private Session expiring() throws Exception {
        for (long seconds = 3; ; seconds *= 2) {
            Instant end = Instant.now().plusSeconds(seconds);
            Path files = cluster.authority()
                    .issue(directory.resolve("short"), "service/stranger/short", it -> it.notAfter(end));
            Session session = stream("service/stranger/short", files);
            if (session.handshake().equals("WELCOME")) {
                return session;
            }
            assertThat(seconds).isLessThan(TlsCluster.TIMEOUT.toSeconds());
        }
    }

    @Test
    void keysInTheFormatsOfCertManagerWork() throws Exception {
        Path rsa = cluster.authority()
                .intermediate("issuer")
                .issue(directory.resolve("rsa"), "service/stranger/rsa", it -> it.rsa2048());
        writeKey(
                rsa,
                "RSA",
                PrivateKeyInfo.getInstance(Pem.key(rsa.resolve("tls.key")).getEncoded())
                        .parsePrivateKey()
                        .toASN1Primitive());
        Path ec = cluster.authority().issue(directory.resolve("ec"), "service/stranger/ec");
        BigInteger secret = ((ECPrivateKey) Pem.key(ec.resolve("tls.key"))).getS();
        writeKey(ec, "EC", new org.bouncycastle.asn1.sec.ECPrivateKey(256, secret, X9ObjectIdentifiers.prime256v1));

        assertThat(stream("service/stranger/rsa", rsa).handshake()).isEqualTo("WELCOME");
        assertThat(stream("service/stranger/ec", ec).handshake()).isEqualTo("WELCOME");
    }

    private static void writeKey(Path certificates, String type, ASN1Object key) throws Exception {
        Files.writeString(
                certificates.resolve("tls.key"),
                "-----BEGIN %1$s PRIVATE KEY-----\n%2$s\n-----END %1$s PRIVATE KEY-----\n"
                        .formatted(type, Base64.getMimeEncoder().encodeToString(key.getEncoded())));
    }

    @Test
    void transferIsAuditedInTheReplicatedLog() {
        String follower = cluster.leader().equals(cluster.config(1).self().clientAddress()) ? "node-2" : "node-1";

        InProcessCli.Result moved = cluster.command("user/ann", "cluster", "transfer", follower);

        assertThat(moved.exitCode()).as(moved.output()).isZero();
        HostileClient viewer = client(cluster.leader(), "user/vera", cluster.certificates("user/vera"));
        assertThat(viewer.calls()
                        .listAudit(ListAuditRequest.getDefaultInstance())
                        .getEntriesList())
                .extracting(entry -> entry.getIdentity() + " " + entry.getAction() + " " + entry.getTarget())
                .contains("spiffe://shop/user/ann transfer shard 0 " + follower);
    }

    @Test
    void clusterStatusNamesTheTlsFailure() throws Exception {
        String nodes = "--nodes=" + cluster.leader();
        Path other = new TestCertificates("other").issue(directory, "user/vera");

        assertThat(InProcessCli.run("cluster", "status", nodes).output()).contains("TLS_REQUIRED");
        assertThat(InProcessCli.run("cluster", "status", nodes, "--certs=" + other)
                        .output())
                .contains("NODE_NOT_TRUSTED");
        Files.writeString(other.resolve("ca.crt"), cluster.authority().root());
        assertThat(InProcessCli.run("cluster", "status", nodes, "--certs=" + other)
                        .output())
                .contains("CERTIFICATE_REJECTED");
        assertThat(cluster.command("service/orders", "cluster", "status").output())
                .contains("has the role service");
        assertThat(cluster.command("user/vera", "cluster", "status", "--json").output())
                .containsPattern("\"insecure\" ?: ?false");
    }
}
