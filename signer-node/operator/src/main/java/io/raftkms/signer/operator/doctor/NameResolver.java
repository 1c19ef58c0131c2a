package io.raftkms.signer.operator.doctor;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.NullMarked;

/** Looks up one name; may block. */
@FunctionalInterface
@NullMarked
interface NameResolver {
    InetAddress[] addresses(String host) throws UnknownHostException;
}
