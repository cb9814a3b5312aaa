package dev.assent.coordinator.config;

import dev.assent.protocol.coordinator.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Defines the name, range, default and description of every setting. */
final class ConfigKeys {
    static final String MEMBERS = "cluster.members";
    static final String MEMBERS_ALLOWED = "1 to " + ClusterSettings.MAX_MEMBERS
            + " entries of id, host, client-port and raft-port; in the environment id@host:client-port:raft-port,…";

    static final ConfigKey<Boolean> DEVELOPMENT = ConfigKey.withDefault(
            "development",
            ValueType.FLAG,
            "false",
            "Enables features that are unsafe in production: fault injection by any caller that reaches the client"
                    + " port (./assent faults). Shown in"
                    + " the cluster status.");

    static final ConfigKey<Boolean> INSECURE = ConfigKey.withDefault(
            "insecure",
            ValueType.FLAG,
            "false",
            "Lets a node start without TLS outside development mode. Any host that reaches the node's ports can then"
                    + " complete any transaction and write the Raft log. Shown in the cluster status.");

    static final ConfigKey<String> CLUSTER_NAME = ConfigKey.required(
            "cluster.name",
            ValueType.CLUSTER_NAME,
            "The cluster's name, which prefixes every transaction ID. Clusters that share a database server need"
                    + " different names.");
    static final ConfigKey<Integer> SHARDS = ConfigKey.withDefault(
            "cluster.shards",
            ValueType.number(1, ClusterSettings.MAX_SHARDS),
            "1",
            "The number of Raft groups that share the load. Fixed when the cluster is initialized.");

    static final ConfigKey<NodeId> NODE_ID = ConfigKey.required(
            "node.id",
            ValueType.NODE_ID,
            "This node's ID in the member list. A node that lost its data directory must rejoin under a new ID.");
    static final ConfigKey<String> LISTEN_HOST = ConfigKey.withDefault(
            "node.listen-host",
            ValueType.HOST,
            NodeSettings.LOOPBACK,
            "The address that the node listens on. Use 0.0.0.0 for all interfaces.");
    static final ConfigKey<Integer> CLIENT_PORT = ConfigKey.derived(
            "node.client-port",
            ValueType.PORT,
            "the client-port of its member entry",
            "The gRPC port for applications, participants and the CLI.");
    static final ConfigKey<Integer> RAFT_PORT = ConfigKey.derived(
            "node.raft-port",
            ValueType.PORT,
            "the raft-port of its member entry",
            "The port for Raft traffic between nodes.");
    static final ConfigKey<Integer> HTTP_PORT = ConfigKey.derived(
            "node.http-port",
            ValueType.PORT,
            "none: no metrics",
            "The HTTP port for /metrics and /ready. It serves nothing else, and uses neither TLS nor authentication.");
    static final ConfigKey<LogFormat> LOG_FORMAT = ConfigKey.withDefault(
            "log.format",
            ValueType.LOG_FORMAT,
            "text",
            "The format of the node's log. With json, each line is one object, with values such as xid and shard as"
                    + " fields.");
    static final ConfigKey<Path> DATA_DIRECTORY = ConfigKey.required(
            "node.data-directory",
            ValueType.PATH,
            "The directory for the node's identity, Raft log and snapshots. It must be on persistent storage and must"
                    + " not be shared.");
    static final ConfigKey<Duration> DRAIN_TIMEOUT = ConfigKey.withDefault(
            "node.drain-timeout",
            ValueType.duration("0s", "10m"),
            "20s",
            "How long a stop or a leadership transfer waits for a shard's open transactions. Those that are still"
                    + " undecided then abort.");

    static final ConfigKey<Path> CERTIFICATE = ConfigKey.derived(
            "tls.certificate",
            ValueType.FILE,
            "none: TLS is off",
            "This node's certificate, followed by any intermediate certificates. It must name the host of the member"
                    + " entry, have one URI whose path starts with /node/, and be valid for both servers and clients."
                    + " Requires tls.key, tls.authorities and tls.access.");
    static final ConfigKey<Path> PRIVATE_KEY = ConfigKey.derived(
            "tls.key",
            ValueType.FILE,
            "none",
            "The certificate's private key: RSA or EC, unencrypted, in PKCS#8, PKCS#1 or SEC1 format. Make it readable"
                    + " only by the node's user.");
    static final ConfigKey<Path> AUTHORITIES = ConfigKey.derived(
            "tls.authorities",
            ValueType.FILE,
            "none",
            "The certificate authorities for nodes, services and users. Each can issue any identity.");
    static final ConfigKey<Path> ACCESS = ConfigKey.derived(
            "tls.access",
            ValueType.YAML_FILE,
            "none",
            "The access file, which grants a role to each identity and lists revoked certificates. Use the same file"
                    + " on all nodes. Changes apply within seconds.");

    static final ConfigKey<Duration> TIMEOUT = ConfigKey.withDefault(
            "transactions.timeout",
            ValueType.duration("100ms", "24h"),
            "30s",
            "The default time from the start of a transaction to its commit decision.");
    static final ConfigKey<Duration> TIMEOUT_CAP = ConfigKey.withDefault(
            "transactions.timeout-cap",
            ValueType.duration("100ms", "24h"),
            "10min",
            "The maximum timeout that a transaction may request. Longer timeouts are reduced to this value. The SDK"
                    + " requests at most 10min.");
    static final ConfigKey<Duration> PREPARE_TIMEOUT = ConfigKey.withDefault(
            "transactions.prepare-timeout",
            ValueType.duration("50ms", "10min"),
            "5s",
            "The time a participant has to vote. A value that is too short aborts healthy transactions under load. A"
                    + " long value holds row locks for that long when a participant crashes.");
    static final ConfigKey<Duration> APPLY_WAIT = ConfigKey.withDefault(
            "transactions.apply-wait",
            ValueType.duration("1ms", "10min"),
            "5s",
            "The time a commit waits for the branches' acknowledgments before it returns without them.");
    static final ConfigKey<Integer> MAX_TRANSACTIONS = ConfigKey.withDefault(
            "transactions.max-transactions",
            ValueType.number(1, 10_000_000),
            "100000",
            "The maximum number of open transactions per shard. New transactions are refused at this limit, or when"
                    + " transactions use a quarter of the heap.");

    static final ConfigKey<Duration> SESSION_LEASE = ConfigKey.withDefault(
            "sessions.session-lease",
            ValueType.duration("1s", "10min"),
            "10s",
            "The time after which a silent participant instance is considered dead. Its branches that have not voted"
                    + " are then aborted.");
    static final ConfigKey<Duration> LEASE_TIME = ConfigKey.withDefault(
            "sessions.number-lease",
            ValueType.duration("10s", "24h"),
            "10min",
            "The time a participant instance may hold a range of transaction IDs.");

    static final ConfigKey<Long> OUTCOME_MEMORY = ConfigKey.withDefault(
            "outcomes.outcome-memory",
            ValueType.size("1MiB", "16GiB"),
            "64MiB",
            "The memory for the outcomes of one shard, at one bit per transaction. If a service is down until its"
                    + " outcomes are evicted, its in-doubt branches need an operator. 64MiB lasts 42 hours at 2,000"
                    + " commits per second.");
    static final ConfigKey<Duration> OUTCOME_RETENTION = ConfigKey.withDefault(
            "outcomes.outcome-retention",
            ValueType.duration("1min", "720h"),
            "1h",
            "The minimum time that an outcome is retained.");

    static final ConfigKey<Duration> ELECTION_TIMEOUT_MIN = ConfigKey.withDefault(
            "raft.election-timeout-min",
            ValueType.duration("100ms", "60s"),
            "500ms",
            "The lower bound of the randomized election timeout. A follower starts an election if it receives nothing"
                    + " from the leader for that long. Below 500ms, busy machines depose healthy leaders.");
    static final ConfigKey<Duration> ELECTION_TIMEOUT_MAX = ConfigKey.withDefault(
            "raft.election-timeout-max",
            ValueType.duration("100ms", "120s"),
            "1s",
            "The upper bound of the randomized election timeout.");
    static final ConfigKey<Long> LOG_BOUND = ConfigKey.withDefault(
            "raft.log-bound",
            ValueType.size("1MiB", "64GiB"),
            "256MiB",
            "The size of a shard's Raft log that triggers a snapshot.");

    static final ConfigKey<NodeId> MEMBER_ID =
            ConfigKey.required("id", ValueType.NODE_ID, "The member's permanent ID. An ID is never reused.");
    static final ConfigKey<String> MEMBER_HOST = ConfigKey.required(
            "host",
            ValueType.MEMBER_HOST,
            "The host at which other nodes reach the member. Prefer a stable DNS name, because the Raft log stores"
                    + " it.");
    static final ConfigKey<Integer> MEMBER_CLIENT_PORT = ConfigKey.required(
            "client-port", ValueType.PORT, "The gRPC port for applications, participants and the CLI.");
    static final ConfigKey<Integer> MEMBER_RAFT_PORT = ConfigKey.required(
            "raft-port", ValueType.PORT, "The port for Raft traffic between nodes. Must differ from the client port.");

    /** All settings except the members, in the order of the configuration reference. */
    static final List<ConfigKey<?>> SCALARS = List.of(
            DEVELOPMENT,
            INSECURE,
            CLUSTER_NAME,
            SHARDS,
            NODE_ID,
            LISTEN_HOST,
            CLIENT_PORT,
            RAFT_PORT,
            HTTP_PORT,
            DATA_DIRECTORY,
            DRAIN_TIMEOUT,
            LOG_FORMAT,
            CERTIFICATE,
            PRIVATE_KEY,
            AUTHORITIES,
            ACCESS,
            TIMEOUT,
            TIMEOUT_CAP,
            PREPARE_TIMEOUT,
            APPLY_WAIT,
            MAX_TRANSACTIONS,
            SESSION_LEASE,
            LEASE_TIME,
            OUTCOME_MEMORY,
            OUTCOME_RETENTION,
            ELECTION_TIMEOUT_MIN,
            ELECTION_TIMEOUT_MAX,
            LOG_BOUND);

    /** The TLS settings, which must be set together or not at all. */
    static final List<ConfigKey<Path>> TLS = List.of(CERTIFICATE, PRIVATE_KEY, AUTHORITIES, ACCESS);

    /** The settings of each member entry. */
    static final List<ConfigKey<?>> MEMBER = List.of(MEMBER_ID, MEMBER_HOST, MEMBER_CLIENT_PORT, MEMBER_RAFT_PORT);

    private ConfigKeys() {}
}
