package io.raftkms.signer.config;

import io.raftkms.signer.config.ChainSettings.KeyFormatTable;
import io.raftkms.signer.config.KeySettings.Providers;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/**
 * Says which settings a running member can take over from a changed file, and which need a restart. Both the
 * documentation and the reload use these rules.
 */
public final class ReloadRules {
    private static final Set<Table> WHOLE_TABLES =
            Set.of(ChainSettings.TABLE, KeyFormatTable.TABLE, ValidatorSettings.TABLE, PushedKeySettings.TABLE);
    private static final Set<Key<?>> SINGLE_KEYS =
            Set.of(ClusterSettings.LINKS, ClusterSettings.ClusterMemberTable.SITE, LogSettings.LEVEL);

    /** A setting that only a start reads. */
    private record Fixed(String name, Function<Configuration, Object> value) {}

    private static final List<Fixed> FIXED = List.of(
            fixedOfCluster("[cluster] id", ClusterSettings::id),
            fixedOfCluster("[cluster] self", cluster -> cluster.self().id().name()),
            fixedOfCluster("[cluster] bind", ClusterSettings::bind),
            fixedOfCluster("[cluster] profile and timeouts", ClusterSettings::timeouts),
            fixedOfCluster("[cluster] allow_even", ClusterSettings::allowEven),
            fixedOfCluster("[cluster] never_leader", ClusterSettings::neverLeader),
            fixedOfCluster("[cluster] warm_up", ClusterSettings::warmUp),
            fixedOfCluster("[[cluster.member]]", ClusterSettings::members),
            new Fixed("[tls]", Configuration::tls),
            new Fixed("[http]", Configuration::http),
            new Fixed("[admin]", Configuration::admin),
            new Fixed("[audit]", Configuration::audit),
            new Fixed("[disk]", Configuration::disk),
            new Fixed("[log] format", configuration -> configuration.log().format()));

    private ReloadRules() {}

    private static Fixed fixedOfCluster(String name, Function<ClusterSettings, Object> value) {
        return new Fixed(name, configuration -> configuration.cluster().map(value));
    }

    /** The settings that differ between two files and need a restart, by their names in the file. */
    public static List<String> needingRestart(Configuration running, Configuration next) {
        List<String> names = new ArrayList<>();
        for (Fixed fixed : FIXED) {
            if (!Objects.equals(fixed.value().apply(running), fixed.value().apply(next))) {
                names.add(fixed.name());
            }
        }
        return names;
    }

    /** How the documentation says when a change of the key takes effect. */
    static String text(Table table, Key<?> key) {
        if (key.presence() == Key.Presence.UNUSED || key.presence() == Key.Presence.UNSUPPORTED) {
            return "";
        }
        if (WHOLE_TABLES.contains(table) || Providers.ALL.contains(table) || SINGLE_KEYS.contains(key)) {
            return "reload";
        }
        return table.equals(TlsSettings.TABLE) ? "restart (new path), reload (new contents)" : "restart";
    }
}
