package io.raftkms.signer.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * Says which settings a running member can take over from a changed file, and which need a restart. The
 * reference of the configuration lists the same in its column "Applied by".
 */
public final class ReloadRules {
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
}
