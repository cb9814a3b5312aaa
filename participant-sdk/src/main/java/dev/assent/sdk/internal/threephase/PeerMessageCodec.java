package dev.assent.sdk.internal.threephase;

import com.google.protobuf.ByteString;
import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import dev.assent.proto.peer.v1.AskRequest;
import dev.assent.proto.peer.v1.AskResponse;
import dev.assent.protocol.Decision;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.threephase.AcceptorAnswer;
import dev.assent.protocol.threephase.AcceptorInput;
import dev.assent.protocol.threephase.Proposal;
import dev.assent.protocol.threephase.Ticket;
import dev.assent.sdk.internal.session.AcceptorAnswerWriter;
import java.util.List;
import java.util.Optional;

/** Encodes, decodes and validates the messages between 3PC peers. */
final class PeerMessageCodec {
    private static final int MAX_ANSWERS = 2;

    private PeerMessageCodec() {}

    static AskRequest write(PeerRequest question) {
        AskRequest.Builder request = AskRequest.newBuilder()
                .setXid(question.branch().xid().toString())
                .setBranch(question.branch().branch().toString())
                .setCaller(question.caller().toString())
                .setTicket(ByteString.copyFrom(question.ticket().bytes()))
                .setCallerAddress(question.callerAddress());
        question.acceptors().forEach(acceptor -> request.addAcceptors(acceptor.toString()));
        if (question.input() instanceof AcceptorInput.Inquire inquire) {
            request.setInquire(inquire.ballot());
        } else if (question.input() instanceof AcceptorInput.Propose propose) {
            request.setPropose(AcceptorAnswerWriter.toProto(propose.proposal()));
        } else if (question.input() instanceof AcceptorInput.Learn learn) {
            request.setLearn(AcceptorAnswerWriter.toProto(learn.value()));
        }
        return request.build();
    }

    /** @throws IllegalArgumentException if the request is malformed */
    static PeerRequest read(AskRequest request, String callerIdentity) {
        return new PeerRequest(
                new BranchRef(TransactionId.parse(request.getXid()), BranchId.parse(request.getBranch())),
                BranchId.parse(request.getCaller()),
                request.getAcceptorsList().stream().map(BranchId::parse).toList(),
                Ticket.of(request.getTicket().toByteArray()),
                request.getCallerAddress(),
                input(request),
                callerIdentity);
    }

    private static AcceptorInput input(AskRequest request) {
        return switch (request.getQuestionCase()) {
            case INQUIRE -> new AcceptorInput.Inquire(request.getInquire());
            case PROPOSE -> new AcceptorInput.Propose(read(request.getPropose()));
            case LEARN -> new AcceptorInput.Learn(read(request.getLearn()));
            case QUESTION_NOT_SET -> throw new IllegalArgumentException("the request has no question");
        };
    }

    static AskResponse write(List<AcceptorAnswer> answers) {
        AskResponse.Builder response = AskResponse.newBuilder();
        answers.forEach(answer -> response.addAnswers(AcceptorAnswerWriter.toProto(answer)));
        return response.build();
    }

    /** @throws IllegalArgumentException if the response is malformed */
    static List<AcceptorAnswer> read(AskResponse response) {
        if (response.getAnswersCount() > MAX_ANSWERS) {
            throw new IllegalArgumentException("a response may have at most " + MAX_ANSWERS + " answers");
        }
        return response.getAnswersList().stream().map(PeerMessageCodec::read).toList();
    }

    private static AcceptorAnswer read(dev.assent.proto.v1.AcceptorAnswer answer) {
        Optional<Proposal> accepted = answer.hasAccepted() ? Optional.of(read(answer.getAccepted())) : Optional.empty();
        return switch (answer.getKind()) {
            case PROMISED -> new AcceptorAnswer.Promised(checkBallot(answer.getPromised()), accepted);
            case OUTBID -> new AcceptorAnswer.Outbid(checkBallot(answer.getPromised()), accepted);
            case ACCEPTED -> new AcceptorAnswer.Accepted(read(answer.getAccepted()));
            case KNOWS -> new AcceptorAnswer.DecisionKnown(read(answer.getDecision()));
            case APPLIED -> new AcceptorAnswer.Applied(read(answer.getDecision()));
            case REFUSED_TO_JOIN -> new AcceptorAnswer.RefusedToJoin();
            default -> throw new IllegalArgumentException("the answer has an unknown kind");
        };
    }

    private static Proposal read(dev.assent.proto.v1.Proposal proposal) {
        return new Proposal(checkBallot(proposal.getAttempt()), read(proposal.getValue()));
    }

    private static long checkBallot(long attempt) {
        if (attempt < Proposal.FIRST || attempt > Proposal.LAST) {
            throw new IllegalArgumentException("the ballot is out of range");
        }
        return attempt;
    }

    private static Decision read(dev.assent.proto.v1.Decision decision) {
        return switch (decision) {
            case DECISION_COMMIT -> Decision.COMMIT;
            case DECISION_ABORT -> Decision.ABORT;
            default -> throw new IllegalArgumentException("the decision must be commit or abort");
        };
    }
}
