package io.raftkms.signer.admin.api;

/**
 * The RPC of a node on the host of a relay.
 *
 * @param relay the relay's name
 * @param port on loopback
 */
public record RelayPort(String relay, int port) {
    @Override
    public String toString() {
        return "127.0.0.1:" + port + " behind relay " + relay;
    }
}
