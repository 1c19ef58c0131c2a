package io.raftkms.signer.operator.chain;

import io.raftkms.signer.operator.chain.ChainAddition.Added;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Prints the result of {@code chain add}. What holds for all of several chains is printed once. */
@NullMarked
public record AddedChains(List<Added> chains, boolean dryRun) {
    public void print(PrintWriter out) {
        if (chains.size() == 1) {
            printAlone(chains.getFirst(), out);
        } else if (!chains.isEmpty()) {
            printTogether(out);
        }
    }

    private void printAlone(Added chain, PrintWriter out) {
        String until = chain.recovering() ? "you enroll its key." : "you take it over.";
        out.println(heading(chain) + (chain.next() == null ? "" : " The cluster does not sign for it until " + until));
        indent(chain.notes().stream(), out);
        chain.nodes().forEach(node -> node.print(out));
        if (chain.next() != null) {
            out.println(
                    chain.recovering()
                            ? "  Next, enroll the key with the earlier cluster's mark. On the leader, run:"
                            : "  Next, take the chain over. The command tells you when to stop the old signer:");
            out.println("    " + chain.next());
        }
    }

    private void printTogether(PrintWriter out) {
        List<String> common = notes(chains.getFirst())
                .filter(note -> chains.stream().allMatch(chain -> notes(chain).anyMatch(note::equals)))
                .toList();
        for (Added chain : chains) {
            out.println(heading(chain));
            indent(chain.nodes().stream().map(node -> "On " + node.host() + ": " + node.line()), out);
            indent(notes(chain).filter(note -> !common.contains(note)), out);
        }
        if (!common.isEmpty()) {
            out.println("For all of these chains:");
            indent(common.stream(), out);
        }
        printNext(true, "Next, enroll each key with the earlier cluster's mark. On the leader, run:", out);
        printNext(
                false,
                "The cluster does not sign for a chain until you take it over. Each command tells you when to stop the"
                        + " old signer:",
                out);
    }

    private void printNext(boolean recovering, String introduction, PrintWriter out) {
        List<String> commands = chains.stream()
                .filter(chain -> chain.recovering() == recovering)
                .flatMap(chain -> Stream.ofNullable(chain.next()))
                .toList();
        if (!commands.isEmpty()) {
            out.println(introduction);
            commands.forEach(command -> out.println("    " + command));
        }
    }

    private String heading(Added chain) {
        String state = chain.already() ? " is already defined." : dryRun ? " would be added." : " was added.";
        return chain.chain().id() + state + (chain.next() == null ? " Its key is enrolled." : "");
    }

    private static Stream<String> notes(Added chain) {
        Stream<String> ofNodes = chain.nodes().stream().flatMap(node -> Stream.ofNullable(node.note()));
        return Stream.concat(chain.notes().stream(), ofNodes).distinct();
    }

    private static void indent(Stream<String> paragraphs, PrintWriter out) {
        paragraphs.flatMap(String::lines).forEach(line -> out.println("  " + line));
    }
}
