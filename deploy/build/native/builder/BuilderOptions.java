import com.oracle.svm.core.option.APIOption;
import com.oracle.svm.core.option.OptionUtils;
import com.oracle.svm.hosted.option.HostedOptionParser;
import java.util.Deque;
import java.util.Optional;
import java.util.ServiceLoader;
import jdk.graal.compiler.options.OptionDescriptor;
import jdk.graal.compiler.options.OptionDescriptors;
import jdk.graal.compiler.options.OptionStability;
import org.graalvm.collections.EconomicMap;

/**
 * The options that GraalVM's image builder declares in its jars. GraalVM's own command reads the same declarations, so
 * both commands agree on what an option such as {@code -O2} means, and on which options are experimental.
 */
final class BuilderOptions {
    private final EconomicMap<String, OptionDescriptor> hosted = EconomicMap.create();
    private final EconomicMap<String, OptionDescriptor> runtime = EconomicMap.create();

    BuilderOptions() {
        HostedOptionParser.collectOptions(ServiceLoader.load(OptionDescriptors.class), hosted, runtime);
    }

    /** Refuses a {@code -H:} or {@code -R:} option that is unknown, malformed, or experimental and not unlocked. */
    void check(String word, boolean unlocked) {
        boolean isHosted = word.startsWith("-H:");
        String name = word.substring(3).replaceFirst("^[+-]", "").split("=", 2)[0];
        OptionDescriptor option = (isHosted ? hosted : runtime).get(name);
        if (option == null) {
            throw new IllegalArgumentException("unknown option " + word);
        }
        if (!word.substring(3).matches(isSwitch(option) ? "[+-]\\w+" : "\\w+=.*")) {
            throw new IllegalArgumentException("malformed option " + word);
        }
        if (isHosted && !unlocked && option.getStability() != OptionStability.STABLE) {
            throw new IllegalArgumentException(word + " is experimental; put -H:+UnlockExperimentalVMOptions before it");
        }
    }

    /** Translates an API option to the builder's form. Takes the value from {@code rest} if it is a separate word. */
    String translate(String word, Deque<String> rest) throws ReflectiveOperationException {
        for (OptionDescriptor option : hosted.getValues()) {
            String prefix = runtime.containsKey(option.getName()) ? "-R:" : "-H:";
            for (APIOption api : OptionUtils.getAnnotationsByType(option, APIOption.class)) {
                for (String name : api.name()) {
                    String spelling = spelling(api, name);
                    if (isSwitch(option)) {
                        if (word.equals(spelling)) {
                            return prefix + (api.kind() == APIOption.APIOptionKind.Negated ? "-" : "+") + option.getName();
                        }
                        continue;
                    }
                    Optional<String> value = value(api, spelling, word, rest);
                    if (value.isPresent()) {
                        return prefix + option.getName() + "=" + transformed(api, value.get());
                    }
                }
            }
        }
        throw new IllegalArgumentException("unknown option " + word);
    }

    private static boolean isSwitch(OptionDescriptor option) {
        return option.getOptionValueType() == Boolean.class;
    }

    private static String spelling(APIOption api, String name) throws ReflectiveOperationException {
        return api.group() == APIOption.NullGroup.class
                ? APIOption.Utils.optionName(name)
                : APIOption.Utils.groupName(create(api.group())) + name;
    }

    private static Optional<String> value(APIOption api, String spelling, String word, Deque<String> rest) {
        boolean bare = word.equals(spelling);
        if (api.fixedValue().length > 0) {
            return bare ? Optional.of(api.fixedValue()[0]) : Optional.empty();
        }
        if (bare && api.defaultValue().length > 0) {
            return Optional.of(api.defaultValue()[0]);
        }
        for (char separator : api.valueSeparator()) {
            String start = spelling + APIOption.Utils.valueSeparatorToString(separator);
            if (bare && separator == APIOption.WHITESPACE_SEPARATOR) {
                return Optional.of(Arguments.valueOf(word, rest));
            } else if (word.startsWith(start)) {
                return Optional.of(word.substring(start.length()));
            }
        }
        return Optional.empty();
    }

    private static Object transformed(APIOption api, Object value) throws ReflectiveOperationException {
        for (var transformer : api.valueTransformer()) {
            value = create(transformer).apply(value);
        }
        return value;
    }

    private static <T> T create(Class<T> type) throws ReflectiveOperationException {
        var constructor = type.getDeclaredConstructor();
        constructor.setAccessible(true);
        return constructor.newInstance();
    }
}
