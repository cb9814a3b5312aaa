package dev.assent.sdk.internal.session;

import com.google.protobuf.MessageLite;
import dev.assent.proto.v1.InstanceMessage;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import java.security.CodeSource;
import java.util.List;
import java.util.Optional;

/**
 * Checks that the gRPC and protobuf versions on the class path work. The application's build chooses them, often to
 * suit other libraries.
 */
public final class GrpcVersionCheck {
    /** The oldest versions that a test runs. Generated code rejects an older protobuf runtime. */
    private static final String REQUIRED_VERSIONS = "gRPC 1.76.0 and protobuf 4.32.1";

    private GrpcVersionCheck() {}

    /** Returns an error message if the transport classes cannot be loaded, usually because a library is too old. */
    public static Optional<String> findProblem() {
        try {
            List<Object> unused = List.of(EventLoopGroup.class, InstanceMessage.getDefaultInstance());
            return Optional.empty();
        } catch (LinkageError e) {
            Throwable reason = e.getCause() == null ? e : e.getCause();
            return Optional.of("Cannot load gRPC or protobuf: Assent needs " + REQUIRED_VERSIONS
                    + " or later, but the class path has "
                    + jar(NettyChannelBuilder.class) + " and " + jar(MessageLite.class)
                    + ". Import io.grpc:grpc-bom and com.google.protobuf:protobuf-bom before all other BOMs in"
                    + " your build. Cause: "
                    + reason);
        }
    }

    private static String jar(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return source == null ? "an unknown jar" : String.valueOf(source.getLocation());
    }
}
