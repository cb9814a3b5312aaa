package dev.assent.sdk.internal.session;

import dev.assent.api.ResourceName;
import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.Waits;
import dev.assent.proto.wire.MessageWriter;
import dev.assent.protocol.deadlock.TransactionKey;
import dev.assent.protocol.deadlock.WaitReport;

/** Encodes wait reports. */
final class WaitsCodec {

    private WaitsCodec() {}

    static void write(MessageWriter to, WaitReport report) {
        Waits.Builder waits = Waits.newBuilder()
                .setResource(report.resource().map(ResourceName::value).orElse(""))
                .setRound(report.round());
        report.branches()
                .forEach(it -> waits.addBranchesBuilder()
                        .setTransaction(key(it.transaction()))
                        .setBranch(it.id().toString())
                        .setSession(it.session())
                        .setAgeMillis(it.ageMillis())
                        .setStatement(it.statement()));
        report.waits()
                .forEach(it -> waits.addLocksBuilder().setWaiter(it.waiter()).setBlocker(it.blocker()));
        report.nested()
                .forEach(
                        it -> waits.addNestedBuilder().setOuter(key(it.outer())).setInner(key(it.inner())));
        to.begin(Frame.Kind.WAITS).waits(waits.build()).end();
    }

    private static Waits.Transaction key(TransactionKey key) {
        return Waits.Transaction.newBuilder()
                .setShard(key.xid().shard())
                .setTerm(key.xid().term())
                .setSeq(key.xid().seq())
                .setToken(key.token())
                .build();
    }
}
