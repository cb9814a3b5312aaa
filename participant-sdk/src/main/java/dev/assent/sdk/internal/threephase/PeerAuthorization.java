package dev.assent.sdk.internal.threephase;

import dev.assent.api.ClusterId;
import dev.assent.api.ResourceName;
import dev.assent.protocol.threephase.AcceptorAddresses;
import dev.assent.protocol.threephase.AcceptorState;
import dev.assent.protocol.threephase.LocalBranchStatus;
import dev.assent.protocol.threephase.Proposal;
import dev.assent.protocol.threephase.TicketKey;
import java.util.List;
import java.util.Map;

/**
 * Authorizes peer requests to the branches of this process. The peer must always present a valid ticket, because even a
 * query of an absent row aborts the transaction. If there is a row, the peer must also name the same acceptors, and
 * have an identity that the row lists for the branch that it represents.
 *
 * @param cluster the cluster of this process; transactions of other clusters are rejected
 * @param keys the keys that verify the tickets of each resource
 */
public record PeerAuthorization(ClusterId cluster, Map<ResourceName, TicketKey> keys) {

    /**
     * Checks a request before any database access.
     *
     * @throws PeerNotAuthorizedException if the peer is not authorized
     */
    void check(PeerRequest request) {
        TicketKey key = keys.get(request.branch().branch().resource());
        boolean isAuthorized = request.branch().xid().cluster().equals(cluster)
                && key != null
                && key.isValid(request.ticket(), request.branch().xid(), request.acceptors());
        if (!isAuthorized) {
            throw refused(request);
        }
    }

    /**
     * Checks a request against the row, and returns the row with the peer's current address. A branch that is prepared
     * without a row has voted in a two-phase commit, so only the coordinator may complete it.
     *
     * @throws PeerNotAuthorizedException if the peer is not authorized
     */
    static AcceptorRow checkAgainstRow(PeerRequest request, AcceptorRow row, LocalBranchStatus status) {
        boolean hasVoted = status == LocalBranchStatus.PREPARING || status == LocalBranchStatus.PREPARED;
        if (row.isAbsent() && hasVoted) {
            throw refused(request);
        } else if (row.isAbsent() || row.acceptors().isEmpty()) {
            return new AcceptorRow(row.state(), row.isReadOnly(), request.acceptors(), row.peers());
        } else if (!row.acceptors().equals(request.acceptors()) || !callerServes(request, row)) {
            throw refused(request);
        } else if (row.state() instanceof AcceptorState.Undecided undecided
                && request.ballot() > undecided.promised() + Proposal.FARTHEST_AHEAD) {
            throw new PeerNotAuthorizedException(
                    "ballot " + request.ballot() + " is too far ahead of all earlier ballots");
        }
        return request.callerAddress().isEmpty()
                ? row
                : row.withCaller(request.caller().resource(), request.callerAddress());
    }

    /** The ticket suffices if the row lists no identity: without TLS, or if a peer's query created the row. */
    private static boolean callerServes(PeerRequest request, AcceptorRow row) {
        List<String> listed = row.peers()
                .of(request.caller().resource())
                .map(AcceptorAddresses.Servers::identities)
                .orElse(List.of());
        return listed.isEmpty() || listed.contains(request.callerIdentity());
    }

    private static PeerNotAuthorizedException refused(PeerRequest request) {
        return new PeerNotAuthorizedException("the peer that represents " + request.caller()
                + " is not a participant of " + request.branch().xid() + " or is not authorized for that branch");
    }
}
