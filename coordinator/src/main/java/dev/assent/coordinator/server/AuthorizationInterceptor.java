package dev.assent.coordinator.server;

import dev.assent.coordinator.api.RpcErrors;
import dev.assent.coordinator.security.NodeCertificates;
import dev.assent.proto.v1.AdminServiceGrpc;
import dev.assent.proto.v1.CoordinatorServiceGrpc;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;

/**
 * Restricts cluster changes and manual resolution to callers with a node or operator certificate. Read-only calls are
 * open to applications.
 */
final class AuthorizationInterceptor implements ServerInterceptor {
    /** The methods that applications may call. A new method is operator-only until it is listed here. */
    private static final Set<String> APPLICATION_METHODS = Stream.of(
                    AdminServiceGrpc.getGetNodeMethod(),
                    AdminServiceGrpc.getGetStatusMethod(),
                    CoordinatorServiceGrpc.getBeginMethod(),
                    CoordinatorServiceGrpc.getCommitMethod(),
                    CoordinatorServiceGrpc.getRollbackMethod(),
                    CoordinatorServiceGrpc.getGetOutcomeMethod(),
                    CoordinatorServiceGrpc.getGetTransactionMethod(),
                    CoordinatorServiceGrpc.getListTransactionsMethod(),
                    CoordinatorServiceGrpc.getGetActivityMethod())
            .map(MethodDescriptor::getFullMethodName)
            .collect(Collectors.toUnmodifiableSet());

    private static final Set<String> RESTRICTED_SERVICES =
            Set.of(AdminServiceGrpc.SERVICE_NAME, CoordinatorServiceGrpc.SERVICE_NAME);

    private final NodeCertificates certificates;

    AuthorizationInterceptor(NodeCertificates certificates) {
        this.certificates = certificates;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        MethodDescriptor<Q, A> method = call.getMethodDescriptor();
        if (!isOperatorOnly(method) || isOperator(call)) {
            return next.startCall(call, headers);
        }
        StatusRuntimeException refusal = RpcErrors.failure(
                Status.Code.PERMISSION_DENIED,
                "OPERATORS_ONLY",
                method.getBareMethodName() + " requires a certificate issued by one of the tls.node-authorities.");
        call.close(refusal.getStatus(), Objects.requireNonNull(refusal.getTrailers()));
        return new ServerCall.Listener<>() {};
    }

    private static boolean isOperatorOnly(MethodDescriptor<?, ?> method) {
        return RESTRICTED_SERVICES.contains(method.getServiceName())
                && !APPLICATION_METHODS.contains(method.getFullMethodName());
    }

    private boolean isOperator(ServerCall<?, ?> call) {
        SSLSession connection = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        return connection != null && certificates.isNodeCertificate(connection);
    }
}
