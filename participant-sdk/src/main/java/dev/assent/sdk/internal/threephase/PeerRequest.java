package dev.assent.sdk.internal.threephase;

import dev.assent.api.BranchId;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.threephase.AcceptorAddresses;
import dev.assent.protocol.threephase.AcceptorInput;
import dev.assent.protocol.threephase.Proposal;
import dev.assent.protocol.threephase.Quorums;
import dev.assent.protocol.threephase.Ticket;
import java.util.List;

/**
 * A 3PC request to the process that serves another branch of the same transaction.
 *
 * @param branch the branch that receives the request
 * @param caller the branch that the sender represents
 * @param acceptors all acceptors, sorted, including both of these branches
 * @param ticket proves that the caller received the acceptor set from the coordinator
 * @param callerAddress the address at which the sender can be reached; empty if there is none
 * @param input an {@code Inquire}, {@code Propose} or {@code Learn}; its ballot must belong to the caller
 * @param callerIdentity the identity of the sender's certificate, which the receiver adds; otherwise empty
 */
public record PeerRequest(
        BranchRef branch,
        BranchId caller,
        List<BranchId> acceptors,
        Ticket ticket,
        String callerAddress,
        AcceptorInput input,
        String callerIdentity) {
    /** Creates a request to send. */
    public PeerRequest(
            BranchRef branch,
            BranchId caller,
            List<BranchId> acceptors,
            Ticket ticket,
            String callerAddress,
            AcceptorInput input) {
        this(branch, caller, acceptors, ticket, callerAddress, input, "");
    }

    /** @throws IllegalArgumentException if the request violates the protocol */
    public PeerRequest {
        acceptors = List.copyOf(acceptors);
        Quorums quorums = new Quorums(acceptors.size());
        for (int i = 1; i < acceptors.size(); i++) {
            check(acceptors.get(i - 1).compareTo(acceptors.get(i)) < 0, "the acceptors are not sorted");
        }
        int callerIndex = acceptors.indexOf(caller);
        check(callerIndex >= 0, caller + " is not one of the acceptors");
        check(acceptors.contains(branch.branch()), branch.branch() + " is not one of the acceptors");
        check(!caller.equals(branch.branch()), "a branch must not send a peer request to itself");
        if (!callerAddress.isEmpty()) {
            AcceptorAddresses.checkedAddress(callerAddress);
        }
        if (input instanceof AcceptorInput.Inquire || input instanceof AcceptorInput.Propose) {
            checkBallot(ballotOf(input), quorums, callerIndex);
        } else {
            check(input instanceof AcceptorInput.Learn, "a peer may not send " + input);
        }
    }

    /** Returns the ballot of the request, or {@link Proposal#FIRST} if the request announces a decision. */
    long ballot() {
        return ballotOf(input);
    }

    private static long ballotOf(AcceptorInput input) {
        if (input instanceof AcceptorInput.Inquire inquire) {
            return inquire.ballot();
        }
        return input instanceof AcceptorInput.Propose propose
                ? propose.proposal().ballot()
                : Proposal.FIRST;
    }

    private static void checkBallot(long ballot, Quorums quorums, int callerIndex) {
        check(
                ballot >= quorums.acceptorCount() && ballot <= Proposal.LAST,
                "ballot " + ballot + " belongs to no acceptor");
        check(quorums.claimantOf(ballot) == callerIndex, "ballot " + ballot + " belongs to another branch");
    }

    private static void check(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
