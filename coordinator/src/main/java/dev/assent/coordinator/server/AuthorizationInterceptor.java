package dev.assent.coordinator.server;

import dev.assent.coordinator.api.RpcErrors;
import dev.assent.coordinator.security.AccessRules;
import dev.assent.coordinator.security.Callers;
import dev.assent.coordinator.security.NodeCertificates;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.access.Role;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authenticates each call, checks the caller's role against {@link AccessRules}, and passes the caller to the handler. */
final class AuthorizationInterceptor implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(AuthorizationInterceptor.class);

    private final NodeCertificates certificates;

    AuthorizationInterceptor(NodeCertificates certificates) {
        this.certificates = certificates;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        Caller caller;
        try {
            caller = certificates.authenticate(
                    Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION)));
        } catch (CertificateException e) {
            return deny(call, "unknown", String.valueOf(e.getMessage()));
        }
        if (!AccessRules.allows(caller, method)) {
            return deny(
                    call,
                    caller.identity().toString(),
                    caller.identity() + " has the role " + caller.role() + ", but the call requires one of "
                            + AccessRules.CALLS.getOrDefault(method, List.of()));
        }
        if (List.of(Role.ADMIN).equals(AccessRules.CALLS.get(method))) {
            // Initialization and fault injection have no shard whose audit log could record them.
            LOG.info("Accepted an admin's call: call={}, identity={}", method, caller.identity());
        }
        return Contexts.interceptCall(Callers.contextOf(caller), call, headers, next);
    }

    private <Q> ServerCall.Listener<Q> deny(ServerCall<Q, ?> call, String identity, String reason) {
        String method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
        certificates.denied(method, identity, reason);
        StatusRuntimeException refusal =
                RpcErrors.failure(Status.Code.PERMISSION_DENIED, "DENIED", method + " is denied: " + reason + ".");
        call.close(refusal.getStatus(), Objects.requireNonNull(refusal.getTrailers()));
        return new ServerCall.Listener<>() {};
    }
}
