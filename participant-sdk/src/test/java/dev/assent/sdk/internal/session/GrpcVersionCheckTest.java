package dev.assent.sdk.internal.session;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.sdk.Assent;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Test;

class GrpcVersionCheckTest {
    @Test
    void startReportsOutdatedLibraryRequiredVersionAndCause() throws ReflectiveOperationException {
        Class<?> assent = new OldNettyClassLoader().loadClass(Assent.class.getName());
        Object builder = assent.getMethod("builder", String.class).invoke(null, "orders");

        assertThatThrownBy(() -> builder.getClass().getMethod("start").invoke(builder))
                .cause()
                .hasMessageStartingWith("Assent cannot start for service 'orders':")
                .message()
                .containsPattern("needs gRPC \\S+ and protobuf \\S+ or later, .*"
                        + "/grpc-netty-shaded-\\S+\\.jar and .*/protobuf-java-\\S+\\.jar\\. "
                        + ".*ClassNotFoundException: \\S+\\.EventLoopGroup");
    }

    /** Reloads the SDK's classes and hides a Netty class from them. */
    private static final class OldNettyClassLoader extends ClassLoader {
        OldNettyClassLoader() {
            super(Assent.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.endsWith(".EventLoopGroup")) {
                throw new ClassNotFoundException(name);
            }
            if (!name.startsWith("dev.assent.sdk.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? define(name) : loaded;
        }

        private Class<?> define(String name) throws ClassNotFoundException {
            try (InputStream file = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (file == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] code = file.readAllBytes();
                return defineClass(name, code, 0, code.length);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
