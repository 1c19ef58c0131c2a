package io.raftkms.signer.marks.origin;

import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.RecoveryRecord;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * What a recovery knows of the links through which a lost cluster signed for a chain. Fencing a member does not stop the node
 * on its host.
 *
 * @param definition empty for a chain that was in the lost members' files
 * @param hosts of the lost members
 */
@NullMarked
public record LostLinks(Optional<ChainDefinition> definition, List<String> hosts) {
    public static final LostLinks NONE = new LostLinks(Optional.empty(), List.of());

    /** For a recovery file that cannot be read. */
    static final LostLinks UNKNOWN = new LostLinks(Optional.empty(), List.of("a host of the lost cluster"));

    /** Only the probes name a host. A new field would change the file's hash for earlier releases. */
    private static final Pattern PROBE = Pattern.compile("(\\S+):[0-9]+: ");

    public LostLinks {
        hosts = List.copyOf(hosts);
    }

    public static LostLinks of(RecoveryRecord record, String chainId) {
        return new LostLinks(
                record.definitions().stream()
                        .filter(chain -> chain.id().equals(chainId) && !chain.removed())
                        .findFirst(),
                record.oldMembers().stream()
                        .flatMap(member -> hosts(member).stream())
                        .distinct()
                        .toList());
    }

    private static List<String> hosts(RecoveryRecord.Fenced member) {
        List<String> probed = member.probes().stream()
                .map(PROBE::matcher)
                .filter(Matcher::lookingAt)
                .map(probe -> probe.group(1))
                .toList();
        return probed.isEmpty() ? List.of("the host of old member " + member.member()) : probed;
    }
}
