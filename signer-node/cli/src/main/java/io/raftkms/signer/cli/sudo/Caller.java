package io.raftkms.signer.cli.sudo;

import java.util.Map;

/** The user who typed the command: the one who ran sudo, or else root. */
record Caller(int uid, int gid) {
    static Caller of(Map<String, String> variables) {
        try {
            return new Caller(
                    Integer.parseUnsignedInt(variables.getOrDefault("SUDO_UID", "0")),
                    Integer.parseUnsignedInt(variables.getOrDefault("SUDO_GID", "0")));
        } catch (NumberFormatException _) {
            return new Caller(Account.ROOT, Account.ROOT);
        }
    }
}
