package dev.assent.coordinator.security;

import dev.assent.protocol.access.Caller;
import io.grpc.Context;

/** Passes the authenticated caller from the server's interceptor to the handler of a call. */
public final class Callers {
    private static final Context.Key<Caller> KEY = Context.keyWithDefault("assent-caller", Caller.ANONYMOUS);

    private Callers() {}

    /**
     * Returns the caller of the current gRPC call, or {@link Caller#ANONYMOUS} on a node without TLS. Call it in the
     * handler itself: another thread, such as a shard's, has no caller.
     */
    public static Caller current() {
        return KEY.get();
    }

    /** Returns the current context with the caller. */
    public static Context contextOf(Caller caller) {
        return Context.current().withValue(KEY, caller);
    }
}
