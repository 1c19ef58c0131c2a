package io.raftkms.consensus.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.Project;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A row of {@code states.md}, which describes the columns. */
record FailureState(String documentedAt, String effect, String note, String tests) {
    private static final Map<String, MessageCode> BY_CODE =
            Stream.of(MessageCode.values()).collect(Collectors.toMap(MessageCode::code, message -> message));

    static List<FailureState> readAll() throws IOException {
        return Files.readAllLines(Project.root().resolve("signer-node/program/src/test/resources/states.md")).stream()
                .filter(line -> line.startsWith("| "))
                .skip(1)
                .map(FailureState::parse)
                .toList();
    }

    private static FailureState parse(String line) {
        String[] cells = line.substring(2, line.length() - 2).split(" \\| ", -1);
        assertThat(cells).as(line).hasSize(4);
        return new FailureState(cells[0], cells[1], cells[2], cells[3]);
    }

    /** Returns the main code first, or no code if the troubleshooting page describes the state. */
    List<MessageCode> codes() {
        return documentedAt.startsWith("#")
                ? List.of()
                : Stream.of(documentedAt.split(", ")).map(FailureState::code).toList();
    }

    boolean keepsRunning() {
        return effect.equals("keeps running");
    }

    boolean hasNote() {
        return !note.equals("-");
    }

    static MessageCode code(String printed) {
        return Optional.ofNullable(BY_CODE.get(printed))
                .orElseThrow(() -> new AssertionError("unknown message code " + printed));
    }
}
