package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The operator at the terminal of one command. The operator does what the command has printed, and then answers its
 * question truthfully, or is interrupted.
 */
final class Dialogue {
    /** The number of a question that no command reaches. */
    static final int UNINTERRUPTED = -1;

    private static final Pattern PROMPT = Pattern.compile("[^\\r\\n]*[:?] \\z");
    private static final long POLL_MILLIS = 30;

    private final Site site;
    private final Journal journal;
    private final Optional<Validator> subject;
    private final int interruptedAt;
    private volatile int questions;

    /** @param interruptedAt counts the questions from 0 */
    Dialogue(Site site, Journal journal, List<Validator> validators, String line, int interruptedAt) {
        this.site = site;
        this.journal = journal;
        this.interruptedAt = interruptedAt;
        List<String> words = List.of(line.split(" "));
        subject = validators.stream()
                .filter(validator -> words.contains(validator.id()))
                .findFirst();
    }

    /** The line without the options that answer questions in advance. */
    static String asking(String line) {
        return line.replaceAll(" --(yes|old-signer-stopped|never-signed|fenced \\S+)(?= |$)", "");
    }

    /** Attends the command until it ends. A command with an unknown question waits until {@link Shell} ends it. */
    void attend(ChildProcess terminal) throws IOException, InterruptedException {
        int read = 0;
        int asked = 0;
        while (terminal.isAlive()) {
            String printed = Files.readString(terminal.log()).substring(read);
            Optional<String> answer = find(PROMPT, printed).flatMap(this::answerTo);
            if (answer.isPresent()) {
                read += printed.length();
                follow(printed);
                questions = ++asked;
                if (wasInterrupted()) {
                    terminal.killDescendants();
                    return;
                }
                journal.count("questions answered");
                terminal.type(answer.get());
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** The number of questions so far. */
    int questions() {
        return questions;
    }

    boolean wasInterrupted() {
        return interruptedAt >= 0 && questions > interruptedAt;
    }

    private void follow(String printed) {
        if (printed.contains(". Stop the node.")) {
            subject.orElseThrow().stopOwnSigner();
        }
    }

    private Optional<String> answerTo(String prompt) {
        if (prompt.contains("is already permanently stopped")) {
            return subject.map(validator -> validator.chain.hasFileSigner() ? "" : "stopped");
        }
        if (prompt.contains("type it if the chain is halted")) {
            return subject.map(validator -> String.valueOf(validator.chain.height() + 1));
        }
        if (prompt.contains("Enter to skip")) {
            return Optional.of("");
        }
        if (prompt.contains("in a block explorer")) {
            return subject.map(validator -> String.valueOf(validator.chain.height()));
        }
        if (prompt.startsWith("Type the chain id")) {
            return subject.map(Validator::id);
        }
        if (prompt.startsWith("Type the old cluster's id")) {
            return Optional.of(site.clusterId());
        }
        if (prompt.startsWith("Reason")) {
            return Optional.of("a mistake or a reset");
        }
        if (prompt.startsWith("How was old member")) {
            return Optional.of(NewClusters.FENCING);
        }
        return find(Pattern.compile("(?<=Type \")[^\"]+|(?<=Type )yes"), prompt);
    }

    private static Optional<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group).findFirst();
    }
}
