package dev.assent.cli.doctor;

import java.util.List;

/**
 * The configuration of a doctor run.
 *
 * @param nodes the client addresses of coordinator nodes; empty to query no cluster
 * @param development whether development-only setups are allowed
 * @param targets the databases to check
 */
record DoctorConfig(List<String> nodes, boolean development, List<DatabaseTarget> targets) {}
