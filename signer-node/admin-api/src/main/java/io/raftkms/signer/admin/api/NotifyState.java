package io.raftkms.signer.admin.api;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * What members tell each other about their messages. It holds no secret.
 *
 * @param targets the name of each of the member's targets, by its fingerprint
 */
@NullMarked
public record NotifyState(Map<String, String> targets, List<ReportedIncident> incidents) {
    public static final NotifyState NONE = new NotifyState(Map.of(), List.of());

    public NotifyState {
        targets = Map.copyOf(targets);
        incidents = List.copyOf(incidents);
    }
}
