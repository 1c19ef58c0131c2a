package io.raftkms.consensus.names;

import java.security.Security;

/**
 * Java's own cache of host names: 30 s for an address, 10 s for a name that was not found. For that time,
 * connections to a host that has moved would go to its old address.
 */
public final class JavaNameCache {
    private JavaNameCache() {}

    /**
     * Disables the cache for the whole process. Call it before the first lookup, because Java reads these settings only
     * once.
     */
    public static void disable() {
        Security.setProperty("networkaddress.cache.ttl", "0");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }
}
