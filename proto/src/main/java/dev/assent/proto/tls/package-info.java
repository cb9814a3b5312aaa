/** Certificates, keys and identities for mutual TLS, shared by nodes, participants and commands. */
@NullMarked
package dev.assent.proto.tls;

import org.jspecify.annotations.NullMarked;
