package io.raftkms.chaos.mutants;

import io.raftkms.chaos.mutants.Mutants.Ending;
import io.raftkms.chaos.mutants.Mutants.Finding;
import io.raftkms.chaos.mutants.Mutants.Variant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The results of a mutant, and of the sound signer in the same scene.
 *
 * @param caught whether one of the expected checks found the mutant within the limits of its scene, and
 *     nothing was found in the sound signer
 * @param by what found something, the first one first
 * @param after how many signatures had been released when an expected check found something; all if none did
 * @param seconds from the start of the members to the end of the scene
 * @param sound the result of the sound signer in a few words
 * @param details a description of the scene, then some of the findings
 */
public record Row(
        String variant,
        String scene,
        boolean caught,
        List<String> by,
        int after,
        double seconds,
        String sound,
        List<String> details) {
    private static final int SHOWN = 3;
    private static final double MILLIS = 1_000.0;
    private static final String FORMAT = "| %-21s | %-33s | %-11s | %10s | %7s | %s |";

    static Row of(Variant variant, Ending broken, Ending control) {
        int after = broken.after(variant.caughtBy()).orElse(broken.signatures());
        return new Row(
                variant.name(),
                variant.scene().name(),
                broken.after(variant.caughtBy()).isPresent()
                        && after <= variant.scene().limit().signatures()
                        && broken.took().compareTo(variant.scene().limit().time()) <= 0
                        && control.clean(),
                broken.by(),
                after,
                broken.took().toMillis() / MILLIS,
                words(control),
                details(variant.scene(), broken, control));
    }

    public String text() {
        return String.format(
                Locale.ROOT,
                FORMAT,
                variant,
                scene,
                by.isEmpty() ? "NOTHING" : String.join(", ", by),
                after,
                String.format(Locale.ROOT, "%.1f", seconds),
                sound);
    }

    public static String heading() {
        return String.format(
                        Locale.ROOT, FORMAT, "variant", "scene", "caught by", "signatures", "seconds", "sound signer")
                + String.format(Locale.ROOT, "%n|---|---|---|---|---|---|");
    }

    private static String words(Ending control) {
        return String.format(
                        Locale.ROOT,
                        "%s: %d signed, %d refused",
                        control.clean() ? "clean" : "NOT CLEAN",
                        control.signatures(),
                        control.refusals())
                + String.join(
                        "", control.notes().stream().map(note -> "; " + note).toList());
    }

    private static List<String> details(Trial scene, Ending broken, Ending control) {
        List<String> lines = new ArrayList<>(List.of(scene.what()));
        lines.addAll(broken.notes());
        Map<String, Integer> shown = new TreeMap<>();
        for (Finding found : broken.findings()) {
            if (shown.merge(found.by(), 1, Integer::sum) <= SHOWN) {
                lines.add(found.by() + " after " + found.after() + ": " + found.what());
            }
        }
        control.findings().forEach(found -> lines.add("of the sound signer: " + found.by() + " " + found.what()));
        return lines;
    }
}
