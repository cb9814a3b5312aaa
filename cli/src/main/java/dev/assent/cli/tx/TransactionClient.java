package dev.assent.cli.tx;

import com.google.common.util.concurrent.ListenableFuture;
import dev.assent.api.TransactionId;
import dev.assent.cli.CommandFailedException;
import dev.assent.cli.ExitCode;
import dev.assent.cli.admin.UnreachableError;
import dev.assent.coordinator.admin.AdminErrors;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.coordinator.util.Problem;
import dev.assent.proto.tls.TlsMaterial;
import dev.assent.proto.v1.CoordinatorServiceGrpc;
import dev.assent.proto.v1.CoordinatorServiceGrpc.CoordinatorServiceBlockingStub;
import dev.assent.proto.v1.CoordinatorServiceGrpc.CoordinatorServiceFutureStub;
import dev.assent.proto.v1.GetTransactionRequest;
import dev.assent.proto.v1.ListTransactionsRequest;
import dev.assent.proto.v1.ListTransactionsResponse;
import dev.assent.proto.v1.TransactionView;
import dev.assent.protocol.AbortText;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Reads and changes transactions through the nodes of a cluster. Every method throws {@link CommandFailedException} if
 * no node can answer. Thread-safe. Does not close the channels.
 */
public final class TransactionClient {
    /** The timeout of each call. */
    public static final Duration DEADLINE = Duration.ofSeconds(10);

    private final AdminChannels channels;
    private final List<String> addresses;
    private final Optional<TlsMaterial> certificate;
    private final Map<Integer, String> lastLeaders = new ConcurrentHashMap<>();

    /** @param certificate the certificate of the channels, used only to explain why no node answers */
    public TransactionClient(AdminChannels channels, Collection<String> addresses, Optional<TlsMaterial> certificate) {
        this.certificate = certificate;
        this.channels = channels;
        this.addresses = List.copyOf(addresses);
    }

    /** The responses of the nodes that answered, and the errors of the others, by address. */
    public record Responses<T>(Map<String, T> answers, Map<String, StatusRuntimeException> failures) {}

    /**
     * Returns a transaction as its leader sees it. If an earlier leader completed the transaction, the times and the
     * cause come from that node's history.
     */
    public TransactionView view(String xid) {
        GetTransactionRequest request =
                GetTransactionRequest.newBuilder().setXid(xid).build();
        TransactionView view = send(xid, stub -> stub.getTransaction(request)).getTransaction();
        if (view.hasTimes() || view.getBranchesCount() > 0) {
            return view;
        }
        ListTransactionsRequest search =
                ListTransactionsRequest.newBuilder().setXid(xid).setRecent(true).build();
        return askAll(stub -> stub.listTransactions(search)).answers().values().stream()
                .flatMap(answer -> answer.getRecentList().stream())
                .filter(kept -> kept.getState().equals(view.getState()))
                .findFirst()
                .map(kept -> kept.toBuilder().setVersion(view.getVersion()).build())
                .orElse(view);
    }

    /** Lists the matching transactions of all nodes. */
    public TransactionList list(ListTransactionsRequest request) {
        Responses<ListTransactionsResponse> responses = askAll(stub -> stub.listTransactions(request));
        TransactionList list = TransactionList.merge(responses);
        if (list.shards().isEmpty() && !request.getRecent()) {
            // An empty list would be misleading.
            throw new CommandFailedException(
                    ExitCode.UNREACHABLE,
                    new Problem(
                            "None of the reachable nodes leads a shard.",
                            "Only leaders know which transactions are open.",
                            "Specify all nodes with --nodes. If you already did, check ./assent cluster status."));
        }
        return list;
    }

    /** Sends a call to all nodes concurrently. At least one has answered if this method returns. */
    public <T> Responses<T> askAll(Function<CoordinatorServiceFutureStub, ListenableFuture<T>> call) {
        Map<String, ListenableFuture<T>> calls = new LinkedHashMap<>();
        for (String address : addresses) {
            calls.put(
                    address,
                    call.apply(CoordinatorServiceGrpc.newFutureStub(channels.channel(address))
                            .withDeadlineAfter(DEADLINE.toMillis(), TimeUnit.MILLISECONDS)));
        }
        Responses<T> responses = new Responses<>(new LinkedHashMap<>(), new LinkedHashMap<>());
        calls.forEach((address, future) -> {
            try {
                responses.answers().put(address, future.get());
            } catch (ExecutionException e) {
                responses
                        .failures()
                        .put(
                                address,
                                e.getCause() instanceof StatusRuntimeException failure
                                        ? failure
                                        : Status.fromThrowable(e).asRuntimeException());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                responses.failures().put(address, Status.CANCELLED.withCause(e).asRuntimeException());
            }
        });
        if (responses.answers().isEmpty()) {
            throw responses.failures().values().stream()
                    .filter(failure -> !AdminErrors.isUnreachable(failure))
                    .findFirst()
                    .map(failure -> rejected(failure, ""))
                    .orElseGet(this::unreachable);
        }
        return responses;
    }

    /** Tries a call about one transaction on each node until the leader of its shard responds. */
    <T> T send(String xid, Function<CoordinatorServiceBlockingStub, T> call) {
        int shard = parse(xid).shard();
        List<String> candidates = new ArrayList<>(addresses);
        String lastLeader = lastLeaders.getOrDefault(shard, "");
        candidates.sort(Comparator.comparing(address -> !address.equals(lastLeader)));
        StatusRuntimeException notLeader = null;
        for (String address : candidates) {
            try {
                T response = call.apply(CoordinatorServiceGrpc.newBlockingStub(channels.channel(address))
                        .withDeadlineAfter(DEADLINE.toMillis(), TimeUnit.MILLISECONDS));
                lastLeaders.put(shard, address);
                return response;
            } catch (StatusRuntimeException e) {
                if (AdminErrors.reason(e).equals("NOT_LEADER")) {
                    notLeader = e;
                } else if (!AdminErrors.isUnreachable(e)) {
                    throw rejected(e, xid);
                }
            }
        }
        if (notLeader == null) {
            throw unreachable();
        }
        throw new CommandFailedException(
                ExitCode.UNREACHABLE,
                new Problem(
                        "None of the reachable nodes leads the transaction's shard.",
                        "Only the leader can handle the request, and it was not specified or did not respond.",
                        "Check ./assent cluster status, specify all nodes with --nodes, and try again."),
                notLeader);
    }

    private CommandFailedException unreachable() {
        Map<String, String> failures = new LinkedHashMap<>();
        addresses.forEach(address -> failures.put(address, ""));
        return UnreachableError.explained(failures, certificate);
    }

    private static TransactionId parse(String xid) {
        try {
            return TransactionId.parse(xid);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(
                    ExitCode.USAGE,
                    new Problem(
                            "The transaction ID is invalid.",
                            "The " + e.getMessage() + ".",
                            "Copy the complete ID from a log or an exception."),
                    e);
        }
    }

    private static CommandFailedException rejected(StatusRuntimeException e, String xid) {
        String remedy = switch (AdminErrors.reason(e)) {
            case "FOREIGN" ->
                "The transaction belongs to another cluster or to an earlier incarnation of this one. Specify that"
                        + " cluster's nodes with --nodes.";
            case "WRONG_SHARD", "INVALID" ->
                xid.isEmpty() ? "Correct the request." : "Copy the complete transaction ID from a log or an exception.";
            case "NOT_APPLICABLE" -> "Check the current state: ./assent tx show " + xid;
            default ->
                e.getStatus().getCode() == Status.Code.PERMISSION_DENIED
                        ? "Use a certificate whose role in access.yaml allows this."
                        : "Check ./assent cluster status and the node's log.";
        };
        return new CommandFailedException(
                ExitCode.FAILED,
                new Problem(AbortText.sentence("The node rejected the request: " + AdminErrors.text(e)), "", remedy),
                e);
    }
}
