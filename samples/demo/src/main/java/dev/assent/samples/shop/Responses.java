package dev.assent.samples.shop;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.sql.SQLException;

/** Completes a gRPC call with the result or the error of JDBC code. */
public final class Responses {
    private Responses() {}

    /** The JDBC code of one call. */
    public interface Work<T> {
        T run() throws SQLException, RejectedException;
    }

    /** Signals that a business rule rejected the request. */
    public static final class RejectedException extends Exception {
        private static final long serialVersionUID = 1L;

        public RejectedException(String message) {
            super(message);
        }
    }

    /** Runs the work and sends its result or error to the caller. */
    public static <T> void respond(StreamObserver<T> caller, Work<T> work) {
        T response;
        try {
            response = work.run();
        } catch (RejectedException e) {
            caller.onError(
                    Status.FAILED_PRECONDITION.withDescription(e.getMessage()).asRuntimeException());
            return;
        } catch (SQLException e) {
            caller.onError(
                    Status.ABORTED.withDescription(e.getMessage()).withCause(e).asRuntimeException());
            return;
        }
        caller.onNext(response);
        caller.onCompleted();
    }
}
