package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.config.KeySettings.ThresholdSettings;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.homes.NewConfiguration.Derived;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Gives the members of a recovered cluster the configuration of a survivor, with the small files that it names. */
public final class CarriedSettings {
    /** The start of a table. A table such as {@code [chain.key_format]} stays with its parent. */
    private static final Pattern TABLE = Pattern.compile("(?m)^(?=[ \\t]*\\[(?:\\[|[^.\\]\\n]*]))");

    private static final Pattern CHAIN = Pattern.compile("[ \\t]*\\[\\[\\s*chain\\s*]][^\\n]*\\n");
    private static final Pattern IN_CLUSTER = Pattern.compile("(?m)^[ \\t]*in_cluster\\s*=.*\\R?");
    private static final Pattern SETTING = Pattern.compile("([a-z_]+)\"?\\s*=\\s*[\"']([^\"'\\n]+)[\"']");
    private static final Pattern COMMENT = Pattern.compile("(?m)^[ \\t]*#.*$");
    /** Keys and shares have their own rules, and each member has its own audit anchor. */
    private static final Set<String> NOT_COPIED = Set.of("path", "name", "key", "anchor");

    private final Configuration survivor;
    private final String template;

    /**
     * @param unusable providers whose file the new homes lack. A member would not start with them, so their tables
     *     become comments
     * @param defined the chains of the cluster; the tables of every other chain of those providers become comments too
     */
    public CarriedSettings(Configuration survivor, List<KeySettings> unusable, Set<String> defined) throws IOException {
        this.survivor = survivor;
        String text =
                SavedFile.text(survivor.file()).replaceAll("([\"'])" + Pattern.quote(survivor.home() + "/"), "$1");
        this.template = TABLE.splitAsStream(text)
                .map(table -> without(unusable, defined, table))
                .collect(Collectors.joining());
    }

    /** A new member has no definitions yet, so only {@code in_cluster} lets it start with a chain that has no key. */
    private String without(List<KeySettings> unusable, Set<String> defined, String table) {
        List<KeySettings> owners = unusable.stream()
                .filter(provider -> !provider.chainIds().isEmpty() && belongsTo(provider, table))
                .toList();
        if (owners.isEmpty()) {
            return table;
        }
        if (table.strip().startsWith("[[providers")
                || owners.stream().anyMatch(provider -> !defined.containsAll(provider.chainIds()))) {
            return asComment(table);
        }
        return CHAIN.matcher(table).lookingAt()
                ? CHAIN.matcher(IN_CLUSTER.matcher(table).replaceAll("")).replaceFirst("$0in_cluster = true\n")
                : table;
    }

    private boolean belongsTo(KeySettings provider, String table) {
        Path file = switch (provider) {
            case SoftsignSettings whole -> whole.path();
            case ThresholdSettings share -> share.path();
            case KeySettings.DeviceSettings _ -> throw new IllegalArgumentException("a device has no key file");
        };
        return table.strip().startsWith("[[")
                && settings(table).stream().anyMatch(setting -> switch (setting.getKey()) {
                    case "id", "chain_id" -> provider.chainIds().contains(setting.getValue());
                    case "path" -> inHome(setting.getValue()).equals(file);
                    default -> false;
                });
    }

    private static String asComment(String table) {
        return table.lines()
                .map(line -> line.isBlank() ? "\n" : NewConfiguration.KEY_MISSING + line + "\n")
                .collect(Collectors.joining());
    }

    private static List<Map.Entry<String, String>> settings(String toml) {
        return SETTING.matcher(COMMENT.matcher(toml).replaceAll(""))
                .results()
                .map(found -> Map.entry(found.group(1), found.group(2)))
                .toList();
    }

    private Path inHome(String path) {
        return survivor.home().resolve(path).normalize();
    }

    /** The files of one new home, by their paths in it. The caller wipes them. */
    public Map<Path, byte[]> filesOf(ClusterPlan plan, MemberPlan member) throws IOException {
        Derived made = NewConfiguration.basedOn(
                survivor,
                template,
                "created by `" + Remedy.named("cluster recover") + "`",
                plan.clusterId(),
                plan.members().stream().map(other -> other.settings(false)).toList(),
                plan.sites(),
                plan.allowEven(),
                member);
        Map<Path, byte[]> files = new LinkedHashMap<>();
        files.put(Path.of(HomeLayout.CONFIGURATION), made.text().getBytes(StandardCharsets.UTF_8));
        if (member.id().isWitness()) {
            return files;
        }
        // A node on noise:// admits only the identity that it knows.
        List<Path> named = new ArrayList<>(List.of(inHome(HomeLayout.CONNECTION_KEY)));
        settings(made.text().replace(NewConfiguration.KEY_MISSING, "")).stream()
                .filter(setting -> !NOT_COPIED.contains(setting.getKey()))
                .forEach(setting -> named.add(inHome(setting.getValue())));
        for (Path file : named) {
            if (file.startsWith(survivor.home()) && Files.isRegularFile(file)) {
                files.put(survivor.home().relativize(file), Files.readAllBytes(file));
            }
        }
        return files;
    }
}
