package dev.assent.coordinator.server;

import dev.assent.coordinator.api.RpcErrors;
import dev.assent.coordinator.security.AccessRules;
import dev.assent.coordinator.security.Callers;
import dev.assent.coordinator.security.NodeCertificates;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.access.Identity;
import dev.assent.protocol.access.Role;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authenticates each call, checks the caller's role against {@link AccessRules}, and passes the caller to the handler. */
final class AuthorizationInterceptor implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(AuthorizationInterceptor.class);

    private final NodeCertificates certificates;

    private final int maxCallsPerIdentity;
    private final Map<Identity, Integer> openCalls = new ConcurrentHashMap<>();

    /** @param maxCallsPerIdentity limits streams and unary calls together, so that one identity cannot take all */
    AuthorizationInterceptor(NodeCertificates certificates, int maxCallsPerIdentity) {
        this.maxCallsPerIdentity = maxCallsPerIdentity;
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
        if (openCalls.getOrDefault(caller.identity(), 0) >= maxCallsPerIdentity) {
            return refuse(call, RpcErrors.overloaded());
        }
        return counted(caller.identity(), Contexts.interceptCall(Callers.contextOf(caller), call, headers, next));
    }

    /** Counts the call until gRPC reports its end, which happens exactly once. */
    private <Q> ServerCall.Listener<Q> counted(Identity identity, ServerCall.Listener<Q> listener) {
        openCalls.merge(identity, 1, Integer::sum);
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onComplete() {
                uncount(identity);
                super.onComplete();
            }

            @Override
            public void onCancel() {
                uncount(identity);
                super.onCancel();
            }
        };
    }

    private void uncount(Identity identity) {
        openCalls.computeIfPresent(identity, (same, count) -> count == 1 ? null : count - 1);
    }

    private <Q> ServerCall.Listener<Q> deny(ServerCall<Q, ?> call, String identity, String reason) {
        String method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
        certificates.denied(method, identity, reason);
        return refuse(
                call,
                RpcErrors.failure(Status.Code.PERMISSION_DENIED, "DENIED", method + " is denied: " + reason + "."));
    }

    private static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, StatusRuntimeException refusal) {
        call.close(refusal.getStatus(), Objects.requireNonNull(refusal.getTrailers()));
        return new ServerCall.Listener<>() {};
    }
}
