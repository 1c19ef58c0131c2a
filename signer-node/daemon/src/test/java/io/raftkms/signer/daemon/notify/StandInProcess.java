package io.raftkms.signer.daemon.notify;

import io.raftkms.signer.io.Json;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Runs {@link StandInServices} for {@code chaos-tests/suites/notify}. Answers each line of its input with a line of JSON. */
@NullMarked
public final class StandInProcess {
    private StandInProcess() {}

    public static void main(String[] arguments) throws Exception {
        try (StandInServices services = new StandInServices();
                BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                System.out.println(Json.LENIENT.writeValueAsString(answer(services, line.split(" ", -1))));
            }
        }
    }

    private static Object answer(StandInServices services, String[] words) {
        return switch (words[0]) {
            case "file" -> services.notifyToml();
            case "secrets" -> services.secrets();
            case "violations" -> services.violations();
            case "received" ->
                services.received(words[1]).stream()
                        .map(message -> Map.of(
                                "resolved", message.resolved(), "incident", message.incident(), "text", message.text()))
                        .toList();
            case "hang" -> {
                services.hang(words[1]);
                yield true;
            }
            case "heal" -> {
                services.heal(words[1]);
                yield true;
            }
            default -> throw new IllegalArgumentException("unknown request " + words[0]);
        };
    }
}
