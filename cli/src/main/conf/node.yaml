# Configuration of one coordinator node. This file lists every setting with its default. Settings without a default are
# filled in for the first of three nodes on one machine, except the cluster name, which you must choose.
# To override a setting, set an environment variable named ASSENT_ plus its path in uppercase, such as
# ASSENT_NODE_DATA_DIRECTORY. The node reports all configuration errors together at startup.

# Allows features that are unsafe in production, such as fault injection. Shown in the cluster status.
development: false

# Lets the node start without the tls section. Any host that reaches its ports can then complete any transaction.
insecure: false

# This section must be identical on all nodes.
cluster:
  # The prefix of every transaction ID: 1 to 16 characters from a-z, 0-9 and inner dashes. Clusters that share a
  # database server need different names.
  # name: shop
  # The number of Raft groups that share the load, 1 to 64. Cannot be changed after initialization.
  shards: 1
  # The initial members, 1 to 9. Three nodes tolerate one failure, and five tolerate two. Prefer stable DNS names as
  # hosts, because the Raft log stores them. Never reuse an ID for another node.
  members:
    - id: node-1
      host: 127.0.0.1
      client-port: 7101
      raft-port: 7201
    - id: node-2
      host: 127.0.0.1
      client-port: 7102
      raft-port: 7202
    - id: node-3
      host: 127.0.0.1
      client-port: 7103
      raft-port: 7203

# This section is specific to this node.
node:
  # The ID of this node's entry in cluster.members.
  id: node-1
  # The address to listen on. 127.0.0.1 is reachable only from this machine. If the members run on separate machines,
  # use 0.0.0.0 or this machine's address.
  listen-host: 127.0.0.1
  # Set these only if the node listens on different ports than its member entry lists, as in a container.
  # client-port: 7101
  # raft-port: 7201
  # Serves /metrics for Prometheus and /ready for probes, without TLS or authentication.
  # http-port: 7301
  # Holds the node's identity, log and snapshots. Must be on persistent storage and not shared with another node.
  # Relative to this file.
  data-directory: data/node-1
  # How long a stop or a leadership transfer waits for open transactions.
  drain-timeout: 20s

log:
  # text, or json for one object per line.
  format: text

# Enables mutual TLS and authorization on all connections. The files are relative to this file, and reloaded when they
# change. docs/how-to/security.md explains how to create them.
tls:
  # This node's certificate chain, issued for the host in its member entry, and its unencrypted key.
  # certificate: tls/tls.crt
  # key: tls/tls.key
  # The certificate authorities for nodes, services and users.
  # authorities: tls/ca.crt
  # The role of each identity, and the revoked certificates.
  # access: tls/access.yaml

transactions:
  # The timeout of a transaction that does not set one, and the longest timeout that a transaction may set.
  timeout: 30s
  timeout-cap: 10min
  # The time a participant has to vote, at least 50ms. A low value aborts healthy transactions under load. A high value
  # holds row locks for that long when a participant crashes.
  prepare-timeout: 5s
  # The time a commit waits for the branches to acknowledge before it returns without their acknowledgments.
  apply-wait: 5s
  # The maximum number of open transactions per shard. New transactions are rejected at this limit, or earlier if the
  # open transactions use a quarter of the heap.
  max-transactions: 100000

sessions:
  # The time after which a silent participant instance counts as dead. Its branches that have not voted are then aborted.
  session-lease: 10s
  # The time for which a participant instance may hold a range of transaction IDs.
  number-lease: 10min

outcomes:
  # The memory for one shard's outcomes, at one bit per transaction, and the minimum time that an outcome is kept.
  outcome-memory: 64MiB
  outcome-retention: 1h

raft:
  # A follower starts an election if it receives no heartbeat for a random time between these two values. Lower values
  # depose healthy leaders on busy machines.
  election-timeout-min: 500ms
  election-timeout-max: 1s
  # The size at which a shard's log is replaced by a snapshot.
  log-bound: 256MiB
