package dev.assent.samples.shop;

import dev.assent.samples.shop.v1.BranchesGrpc;
import dev.assent.samples.shop.v1.CountPreparedRequest;
import dev.assent.samples.shop.v1.CountPreparedResponse;
import io.grpc.stub.StreamObserver;
import java.sql.Connection;
import javax.sql.DataSource;

/** Counts the prepared branches of a service by querying the database directly, without Assent. */
final class BranchesService extends BranchesGrpc.BranchesImplBase {
    private final String resource;
    private final DataSource pool;

    BranchesService(String resource, DataSource pool) {
        this.resource = resource;
        this.pool = pool;
    }

    @Override
    public void countPrepared(CountPreparedRequest request, StreamObserver<CountPreparedResponse> caller) {
        Responses.respond(caller, () -> {
            try (Connection connection = pool.getConnection()) {
                return CountPreparedResponse.newBuilder()
                        .setBranches(ShopDatabase.countPrepared(connection, resource))
                        .build();
            }
        });
    }
}
