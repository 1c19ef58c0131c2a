package io.raftkms.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Takes from a command's output what an operator would copy. */
public final class Printed {
    private Printed() {}

    /** The arguments of the printed raftkms command that begins with these words. */
    public static List<String> command(String beginning, String output) {
        return List.of(find("raftkms (" + beginning + ".*)", output).split(" "));
    }

    /** The first group of the pattern, which must occur. */
    public static String find(String pattern, String output) {
        Matcher found = Pattern.compile(pattern).matcher(output);
        assertThat(found.find()).as("%s in:%n%s", pattern, output).isTrue();
        return found.group(1);
    }
}
