package io.raftkms.signer.config;

import io.raftkms.signer.config.ChainSettings.KeyFormatTable;
import io.raftkms.signer.config.ClusterSettings.ClusterMemberTable;
import io.raftkms.signer.config.KeySettings.Providers;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Table;
import java.util.List;
import java.util.stream.Stream;

/** Generates the text of docs/configuration.md from the declarations that the parser uses. */
public final class ConfigurationDocument {
    private static final List<Table> TABLES = Stream.of(
                    List.of(
                            ClusterSettings.TABLE,
                            ClusterMemberTable.TABLE,
                            ChainSettings.TABLE,
                            KeyFormatTable.TABLE,
                            ValidatorSettings.TABLE),
                    Providers.ALL,
                    List.of(
                            PushedKeySettings.TABLE,
                            TlsSettings.TABLE,
                            HttpSettings.TABLE,
                            AdminSettings.TABLE,
                            LogSettings.TABLE,
                            AuditSettings.TABLE,
                            DiskSettings.TABLE,
                            RelayConfiguration.TABLE))
            .flatMap(List::stream)
            .toList();

    private ConfigurationDocument() {}

    public static String text() {
        StringBuilder page = new StringBuilder("""
                # Configuration

                <!-- Generated from the classes in io.raftkms.signer.config; a test compares. -->

                One TOML file, `raftkms.toml`; its directory is the member's home, and relative paths start there. `[[chain]]`,
                `[[validator]]` and `[providers]` are those of tmkms: an existing `tmkms.toml` works as it is. `raftkms start` takes the
                file of `-c`, otherwise of the environment variable `RAFTKMS_CONFIG_FILE` or `TMKMS_CONFIG_FILE`, otherwise `raftkms.toml` or
                `tmkms.toml` in the current directory.

                Unknown keys are errors. `raftkms config check FILE` shows all errors at once, each with line, column and a
                suggestion. No key of this file needs to hold a secret: passwords, tokens and PINs are in files of their own.

                The column "changes by" says how a running member applies a changed value: by `raftkms reload -c FILE` (or SIGHUP), or
                by a restart only. A reload checks everything first, including key and TLS files; if anything is wrong, it changes
                nothing and says why. Unchanged links stay connected.

                The smallest useful file, for a cluster of one:

                ```toml
                [[chain]]
                id = "mychain-1"

                [[validator]]
                chain_id = "mychain-1"
                addr = "tcp://10.0.0.5:26658"

                [[providers.softsign]]
                chain_ids = ["mychain-1"]
                path = "secrets/consensus.key"
                ```
                """);
        TABLES.forEach(table -> append(page, table));
        return page.toString();
    }

    private static void append(StringBuilder page, Table table) {
        page.append("\n## `")
                .append(table.heading())
                .append("`\n\n")
                .append(table.meaning())
                .append("\n\n");
        page.append("| Key | Description | Value | Default | Applied by |\n|---|---|---|---|---|\n");
        for (Key<?> key : table.keys()) {
            page.append("| `")
                    .append(key.name())
                    .append("` | ")
                    .append(key.type().description())
                    .append(" | ")
                    .append(byDefault(key))
                    .append(" | ")
                    .append(ReloadRules.text(table, key))
                    .append(" | ")
                    .append(key.meaning().replace("|", "\\|"))
                    .append(" |\n");
        }
    }

    private static String byDefault(Key<?> key) {
        return switch (key.presence()) {
            case REQUIRED -> "**required**";
            case UNUSED -> "ignored";
            case UNSUPPORTED -> "rejected";
            case OPTIONAL, TABLE -> {
                String text = key.defaultText();
                yield key.byDefault().isPresent() && !text.startsWith("`") ? "`" + text + "`" : text;
            }
        };
    }
}
