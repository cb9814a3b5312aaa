package dev.assent.it;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.assent.proto.v1.AdminServiceGrpc;
import dev.assent.proto.v1.CoordinatorServiceGrpc;
import dev.assent.proto.v1.FaultServiceGrpc;
import dev.assent.proto.v1.ParticipantServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ClientCalls;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Enumerates every RPC of the wire contract from the generated descriptors, so that tests cannot miss one. */
final class RpcCatalog {
    /** All services of the contract. */
    static final List<ServiceDescriptor> SERVICES = List.of(
            CoordinatorServiceGrpc.getServiceDescriptor(),
            AdminServiceGrpc.getServiceDescriptor(),
            ParticipantServiceGrpc.getServiceDescriptor(),
            FaultServiceGrpc.getServiceDescriptor());

    /** The values of the other required fields of a request about a transaction. */
    private static final Map<String, String> FIELD_VALUES =
            Map.of("branch", "orders-db.aaaaaaaaaaaa.0", "reason", "a test");

    private RpcCatalog() {}

    /** The required response to a request that names an unknown transaction or is empty. */
    enum Rule {
        /** The node rejects the transaction with the matching reason. */
        REJECTS_TRANSACTION,
        /** An operator query: the node rejects it or returns an empty view. */
        SHOWS_NOTHING,
        /** The call concerns no transaction, and an empty request is valid. */
        ACCEPTS_EMPTY_REQUEST,
        /** The call concerns no transaction, and an empty request is rejected as INVALID. */
        REJECTS_EMPTY_REQUEST,
        /** A streaming call, which has its own tests. */
        STREAM
    }

    /** The rule for each method. Add an entry for every new RPC. */
    static final Map<String, Rule> RULES = Map.ofEntries(
            Map.entry("assent.v1.CoordinatorService/Begin", Rule.ACCEPTS_EMPTY_REQUEST),
            Map.entry("assent.v1.CoordinatorService/Commit", Rule.REJECTS_TRANSACTION),
            Map.entry("assent.v1.CoordinatorService/Rollback", Rule.REJECTS_TRANSACTION),
            Map.entry("assent.v1.CoordinatorService/GetOutcome", Rule.REJECTS_TRANSACTION),
            Map.entry("assent.v1.CoordinatorService/GetTransaction", Rule.SHOWS_NOTHING),
            Map.entry("assent.v1.CoordinatorService/ListTransactions", Rule.ACCEPTS_EMPTY_REQUEST),
            Map.entry("assent.v1.CoordinatorService/GetActivity", Rule.ACCEPTS_EMPTY_REQUEST),
            Map.entry("assent.v1.CoordinatorService/ListAudit", Rule.ACCEPTS_EMPTY_REQUEST),
            Map.entry("assent.v1.CoordinatorService/Retry", Rule.REJECTS_TRANSACTION),
            Map.entry("assent.v1.CoordinatorService/Abandon", Rule.REJECTS_TRANSACTION),
            Map.entry("assent.v1.CoordinatorService/Settle", Rule.REJECTS_TRANSACTION),
            Map.entry("assent.v1.AdminService/GetNode", Rule.ACCEPTS_EMPTY_REQUEST),
            Map.entry("assent.v1.AdminService/GetLogsOf", Rule.REJECTS_EMPTY_REQUEST),
            Map.entry("assent.v1.AdminService/PledgeInit", Rule.REJECTS_EMPTY_REQUEST),
            Map.entry("assent.v1.AdminService/CompleteInit", Rule.REJECTS_EMPTY_REQUEST),
            Map.entry("assent.v1.AdminService/JoinCluster", Rule.REJECTS_EMPTY_REQUEST),
            Map.entry("assent.v1.AdminService/ChangeMembers", Rule.REJECTS_EMPTY_REQUEST),
            Map.entry("assent.v1.AdminService/TransferLeadership", Rule.REJECTS_EMPTY_REQUEST),
            Map.entry("assent.v1.AdminService/GetStatus", Rule.ACCEPTS_EMPTY_REQUEST),
            Map.entry("assent.v1.AdminService/AddFault", Rule.REJECTS_EMPTY_REQUEST),
            Map.entry("assent.v1.AdminService/ListFaults", Rule.ACCEPTS_EMPTY_REQUEST),
            Map.entry("assent.v1.AdminService/ClearFaults", Rule.ACCEPTS_EMPTY_REQUEST),
            Map.entry("assent.v1.ParticipantService/Connect", Rule.STREAM),
            Map.entry("assent.v1.FaultService/Obey", Rule.STREAM));

    /** Returns all methods to which the rule applies. */
    static List<MethodDescriptor<?, ?>> with(Rule rule) {
        return SERVICES.stream()
                .flatMap(service -> service.getMethods().stream())
                .filter(method -> RULES.get(method.getFullMethodName()) == rule)
                .<MethodDescriptor<?, ?>>map(method -> method)
                .toList();
    }

    /**
     * Calls the method with the transaction ID and the other required fields, or with an empty request if the method
     * takes none of them.
     */
    static Message call(Channel node, MethodDescriptor<?, ?> method, String xid) {
        Message.Builder request = emptyRequest(method);
        for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
            if (field.getName().equals("xid")) {
                request.setField(field, xid);
            } else if (FIELD_VALUES.containsKey(field.getName())) {
                request.setField(field, FIELD_VALUES.get(field.getName()));
            }
        }
        @SuppressWarnings("unchecked")
        MethodDescriptor<Message, Message> typed = (MethodDescriptor<Message, Message>) method;
        return ClientCalls.blockingUnaryCall(
                node, typed, CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS), request.build());
    }

    private static Message.Builder emptyRequest(MethodDescriptor<?, ?> method) {
        PrototypeMarshaller<?> marshaller = (PrototypeMarshaller<?>) method.getRequestMarshaller();
        if (marshaller.getMessagePrototype() instanceof Message prototype) {
            return prototype.newBuilderForType();
        }
        throw new IllegalStateException(method.getFullMethodName() + " does not take a generated message.");
    }
}
