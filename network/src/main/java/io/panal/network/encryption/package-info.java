/// Encrypts overlay traffic between nodes. Two nodes agree on keys in a handshake. If both kernels support IPsec,
/// the kernels then encrypt the frames; otherwise this process encrypts the frames and sends UDP packets.
///
/// Start at [EncryptionLink], whose thread runs only while the node has an encrypted network.
///
/// **Invariant:** no frame leaves unencrypted. A frame is accepted only once, and only if a member of the network
/// encrypted the frame for the current run of this daemon.
@NullMarked
package io.panal.network.encryption;

import org.jspecify.annotations.NullMarked;
