package dev.assent.sdk.internal.context;

import java.util.Set;

/** Finds the application code that called the SDK, so that messages can identify anonymous tasks and calls. */
public final class CallSite {
    private static final String INTERNAL = "dev.assent.sdk.internal.";
    private static final Set<String> API_CLASSES = Set.of("dev.assent.sdk.Assent", "dev.assent.sdk.GlobalTransaction");
    private static final StackWalker STACK = StackWalker.getInstance();

    private CallSite() {}

    /** Returns the application frame that called the SDK, such as {@code Checkout.place(Checkout.java:42)}. */
    public static String ofCaller() {
        return STACK.walk(frames -> frames.filter(frame -> !isLibrary(frame))
                .findFirst()
                .map(CallSite::format)
                .orElse("an unknown location"));
    }

    /** Returns the application frame that made a gRPC call, skipping gRPC and its generated stubs. */
    public static String ofGrpcCall() {
        return STACK.walk(frames -> frames.filter(frame -> !isLibrary(frame) && !isStub(frame))
                .findFirst()
                .map(CallSite::format)
                .orElse("an unknown location"));
    }

    private static boolean isStub(StackWalker.StackFrame frame) {
        String name = frame.getClassName();
        return name.startsWith("io.grpc.") || name.contains("Grpc$");
    }

    private static boolean isLibrary(StackWalker.StackFrame frame) {
        String name = frame.getClassName();
        return name.startsWith("java.")
                || name.startsWith("org.springframework.")
                || name.startsWith("dev.assent.spring.")
                || name.startsWith(INTERNAL)
                || API_CLASSES.contains(name);
    }

    private static String format(StackWalker.StackFrame frame) {
        String name = frame.getClassName();
        return name.substring(name.lastIndexOf('.') + 1) + "." + frame.getMethodName() + "(" + frame.getFileName() + ":"
                + frame.getLineNumber() + ")";
    }
}
