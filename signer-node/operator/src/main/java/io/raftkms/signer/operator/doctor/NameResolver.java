package io.raftkms.signer.operator.doctor;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** Looks up one name; may block. */
@FunctionalInterface
public interface NameResolver {
    InetAddress[] addresses(String host) throws UnknownHostException;
}
