package io.raftkms.signer.admin.api;

import io.raftkms.signer.io.ExtraAuthorities;
import java.net.URI;
import java.util.List;

/** What an operator gave to a command with {@code --rpc} and {@code --rpc-ca}. */
public record RpcAddresses(List<URI> addresses, ExtraAuthorities authorities) {
    public static final RpcAddresses NONE = of();

    public RpcAddresses {
        addresses = List.copyOf(addresses);
    }

    /** With only the CAs of the host. */
    public static RpcAddresses of(URI... addresses) {
        return new RpcAddresses(List.of(addresses), ExtraAuthorities.NONE);
    }

    /**
     * From the fields of a request, which may be null.
     *
     * @throws IllegalArgumentException if an address or a certificate is malformed
     */
    public static RpcAddresses parse(List<String> texts, String pem) {
        return new RpcAddresses(
                texts == null ? List.of() : texts.stream().map(URI::create).toList(), ExtraAuthorities.ofPem(pem));
    }

    public boolean isEmpty() {
        return addresses.isEmpty();
    }

    /** The addresses as they were given. */
    public List<String> texts() {
        return addresses.stream().map(URI::toString).toList();
    }
}
