package dev.assent.coordinator.security;

import static dev.assent.protocol.access.Role.ADMIN;
import static dev.assent.protocol.access.Role.NODE;
import static dev.assent.protocol.access.Role.OPERATOR;
import static dev.assent.protocol.access.Role.SERVICE;
import static dev.assent.protocol.access.Role.VIEWER;

import dev.assent.proto.v1.Frame;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.access.Role;
import java.util.List;
import java.util.Map;

/**
 * The table of authorization rules, with a row for every RPC of the client port and every frame kind. An RPC without a
 * row is denied. The Raft port accepts only nodes. The shard's {@code AccessGate} enforces the rules that depend on a
 * transaction.
 */
public final class AccessRules {
    private static final String COORDINATOR = "assent.v1.CoordinatorService/";
    private static final String ADMINISTRATION = "assent.v1.AdminService/";

    /** The roles that may call each method. A role that includes a listed role may call it too. */
    public static final Map<String, List<Role>> CALLS = Map.ofEntries(
            row("assent.v1.ParticipantService/Connect", SERVICE),
            row("assent.v1.FaultService/Obey", SERVICE),
            row(COORDINATOR + "Begin", SERVICE),
            row(COORDINATOR + "Commit", SERVICE),
            row(COORDINATOR + "Rollback", SERVICE, OPERATOR),
            row(COORDINATOR + "GetOutcome", SERVICE, VIEWER),
            row(COORDINATOR + "GetTransaction", VIEWER),
            row(COORDINATOR + "ListTransactions", VIEWER),
            row(COORDINATOR + "GetActivity", VIEWER),
            row(COORDINATOR + "ListAudit", VIEWER),
            row(COORDINATOR + "Retry", OPERATOR),
            row(COORDINATOR + "Abandon", OPERATOR),
            row(COORDINATOR + "Settle", OPERATOR),
            row(ADMINISTRATION + "GetNode", NODE, VIEWER),
            row(ADMINISTRATION + "GetStatus", NODE, VIEWER),
            row(ADMINISTRATION + "GetLogsOf", NODE),
            row(ADMINISTRATION + "TransferLeadership", OPERATOR),
            row(ADMINISTRATION + "PledgeInit", ADMIN),
            row(ADMINISTRATION + "CompleteInit", ADMIN),
            row(ADMINISTRATION + "JoinCluster", ADMIN),
            row(ADMINISTRATION + "ChangeMembers", ADMIN),
            row(ADMINISTRATION + "AddFault", ADMIN),
            row(ADMINISTRATION + "ListFaults", ADMIN),
            row(ADMINISTRATION + "ClearFaults", ADMIN),
            row("grpc.health.v1.Health/Check", NODE, SERVICE, VIEWER),
            row("grpc.health.v1.Health/Watch", NODE, SERVICE, VIEWER),
            row("grpc.reflection.v1.ServerReflection/ServerReflectionInfo", NODE, SERVICE, VIEWER));

    /** The condition under which a service may send a frame. */
    public enum FrameRule {
        /** The frame concerns only its sender: its leases, its transactions and its resources. */
        SENDER,
        /** The sender's identity leased the transaction's number. */
        OWNER,
        /** The sender serves the branch's resource and presents the transaction's join token. */
        TOKEN_HOLDER,
        /** The sender enlisted the branch, or serves the resource of a TCC branch. */
        BRANCH_HOLDER,
        /** The sender serves the branch's resource. */
        RESOURCE_SERVER,
        /** Any service may send the frame. Only the owner receives the cause of an abort. */
        ANY_SERVICE,
        /** Only a node sends the frame. From a service, it closes the stream. */
        NODE_ONLY
    }

    private AccessRules() {}

    /** Returns whether the caller may call the method with this full name. */
    public static boolean allows(Caller caller, String method) {
        return CALLS.getOrDefault(method, List.of()).stream().anyMatch(caller::has);
    }

    /** Returns the rule for a frame kind. The switch has no default, so a kind without a rule does not compile. */
    public static FrameRule ruleOf(Frame.Kind kind) {
        return switch (kind) {
            case BLOCK_WANTED, BLOCK_RETURNED, WAITS, DRAINED -> FrameRule.SENDER;
            case BEGIN, COMMIT, ROLLBACK -> FrameRule.OWNER;
            case ENLIST -> FrameRule.TOKEN_HOLDER;
            case VOTE, JOINED -> FrameRule.BRANCH_HOLDER;
            case ASK, REPORT, ROW_SHOWN, ACCEPTOR_ANSWER -> FrameRule.RESOURCE_SERVER;
            case OUTCOME, TIMINGS_WANTED -> FrameRule.ANY_SERVICE;
            case LEADING, DRAINING, LEASE, MEMBERS, BEGUN, RESULT, REFUSED -> FrameRule.NODE_ONLY;
            case ENLIST_ACKNOWLEDGED, ENLIST_REFUSED, BRANCH_ANSWER, ROW_ANSWER -> FrameRule.NODE_ONLY;
            case PREPARE, COMMIT_BRANCH, ABORT_BRANCH, FORGET, JOIN, PROPOSE, TERMINATE -> FrameRule.NODE_ONLY;
            case WAITS_WANTED, DEADLOCK, TIMINGS, KIND_UNSPECIFIED, UNRECOGNIZED -> FrameRule.NODE_ONLY;
        };
    }

    private static Map.Entry<String, List<Role>> row(String method, Role... roles) {
        return Map.entry(method, List.of(roles));
    }
}
