package io.raftkms.signer.admin.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What {@code raftkms notify test} prints. The JSON form is final: fields may be added, but never changed or removed. */
@NullMarked
public record NotifyTestReport(List<Result> results) {
    /**
     * @param target null if the member could try no target
     * @param failure null if the target has accepted the message
     */
    public record Result(
            String member,
            @Nullable String target,
            @Nullable String failure) {}

    public NotifyTestReport {
        results = List.copyOf(results);
    }

    public boolean passed() {
        return results.stream().allMatch(result -> result.failure() == null);
    }
}
