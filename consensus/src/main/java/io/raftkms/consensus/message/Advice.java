package io.raftkms.consensus.message;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** What to do: a sentence for people, and its {@link Remedy remedies} in the order in which they are carried out. */
public final class Advice {
    public static final Advice NONE = new Advice(List.of());

    /** Words, a remedy that is printed, or a remedy together with the words that stand for it. */
    private record Part(Optional<String> words, Optional<Remedy> remedy) {
        String text() {
            return words.orElseGet(() -> remedy.orElseThrow().toString());
        }
    }

    private final List<Part> parts;

    private Advice(List<Part> parts) {
        this.parts = List.copyOf(parts);
    }

    /** Joins text, remedies and other advice: {@code Advice.of("upgrade all members, then run: ", remedy)}. */
    public static Advice of(Object... pieces) {
        List<Part> parts = new ArrayList<>();
        for (Object piece : pieces) {
            if (piece instanceof Advice advice) {
                parts.addAll(advice.parts);
            } else if (piece instanceof Remedy remedy) {
                parts.add(new Part(Optional.empty(), Optional.of(remedy)));
            } else {
                parts.add(new Part(Optional.of(piece.toString()), Optional.empty()));
            }
        }
        return new Advice(parts);
    }

    /** Restores advice that another process sent as its sentence and its remedies. */
    public static Advice restored(String sentence, List<Remedy> remedies) {
        Advice advice = NONE;
        int done = 0;
        for (Remedy remedy : remedies) {
            int at = remedy.action() == RemedyAction.RUN ? sentence.indexOf(remedy.toString(), done) : -1;
            if (at < 0) {
                advice = advice.then(remedy);
            } else {
                advice = of(advice, sentence.substring(done, at), remedy);
                done = at + remedy.toString().length();
            }
        }
        return of(advice, sentence.substring(done));
    }

    /** Adds a last step without printing it, because the sentence describes it in its own words. */
    public Advice then(Remedy step) {
        return then(List.of(step));
    }

    /** As {@link #then(Remedy)}, for several steps. */
    public Advice then(List<Remedy> steps) {
        List<Part> all = new ArrayList<>(parts);
        steps.forEach(step -> all.add(new Part(Optional.of(""), Optional.of(step))));
        return new Advice(all);
    }

    /** Adds a first step without printing it. */
    public Advice after(Remedy step) {
        return of(NONE.then(step), this);
    }

    /** Gives this configuration file to the commands that lack one, except those for a named member. */
    public Advice at(Object configuration) {
        return map(one -> one.lacksConfiguration() && one.host().name().isEmpty() ? one.at(configuration) : one);
    }

    public Advice map(UnaryOperator<Remedy> change) {
        return new Advice(parts.stream()
                .map(part -> new Part(part.words(), part.remedy().map(change)))
                .toList());
    }

    /** Changes the text between the remedies. */
    public Advice mapText(UnaryOperator<String> change) {
        return new Advice(parts.stream()
                .map(part -> new Part(part.words().map(change), part.remedy()))
                .toList());
    }

    public List<Remedy> remedies() {
        return parts.stream().flatMap(part -> part.remedy().stream()).toList();
    }

    /** The text between the remedies. */
    public String words() {
        return parts.stream().flatMap(part -> part.words().stream()).collect(Collectors.joining());
    }

    public String sentence() {
        return parts.stream().map(Part::text).collect(Collectors.joining());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Advice advice
                && sentence().equals(advice.sentence())
                && remedies().equals(advice.remedies());
    }

    @Override
    public int hashCode() {
        return sentence().hashCode();
    }

    @Override
    public String toString() {
        return sentence();
    }
}
