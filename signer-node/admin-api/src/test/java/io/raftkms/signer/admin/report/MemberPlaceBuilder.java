package io.raftkms.signer.admin.report;

import java.util.List;

/** Builds a {@link MemberPlace}. What a test leaves out is empty or absent. */
public final class MemberPlaceBuilder {
    private boolean drained;
    private long appliedIndex;
    private int entryVersion;
    private List<String> drift = List.of();
    private boolean neverLeader;
    private boolean thawed;
    private String whyLeader;
    private List<MemberFacts.Guessed> guesses;

    public MemberPlaceBuilder drained(boolean drained) {
        this.drained = drained;
        return this;
    }

    public MemberPlaceBuilder appliedIndex(long appliedIndex) {
        this.appliedIndex = appliedIndex;
        return this;
    }

    public MemberPlaceBuilder entryVersion(int entryVersion) {
        this.entryVersion = entryVersion;
        return this;
    }

    public MemberPlaceBuilder drift(List<String> drift) {
        this.drift = drift;
        return this;
    }

    public MemberPlaceBuilder neverLeader(boolean neverLeader) {
        this.neverLeader = neverLeader;
        return this;
    }

    public MemberPlaceBuilder whyLeader(String whyLeader) {
        this.whyLeader = whyLeader;
        return this;
    }

    public MemberPlaceBuilder guesses(List<MemberFacts.Guessed> guesses) {
        this.guesses = guesses;
        return this;
    }

    public MemberPlaceBuilder thawed(boolean thawed) {
        this.thawed = thawed;
        return this;
    }

    public MemberPlace build() {
        return new MemberPlace(
                drained, appliedIndex, entryVersion, drift, neverLeader, whyLeader, guesses, null, null, null, thawed);
    }
}
