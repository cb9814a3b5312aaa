/** Connection limits that the ports of nodes and participants share. Not part of the stable API. */
@NullMarked
package dev.assent.proto.net;

import org.jspecify.annotations.NullMarked;
