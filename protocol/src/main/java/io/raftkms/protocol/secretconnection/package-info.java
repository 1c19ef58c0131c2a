/**
 * Secret Connection, the encrypted channel of {@code tcp://} links: handshake, Merlin and STROBE, frames. The classes
 * are state machines over bytes, without sockets or threads, so that tests can feed them recorded vectors directly. Any
 * package may use this one; it depends on no other package of raftkms.
 */
package io.raftkms.protocol.secretconnection;
