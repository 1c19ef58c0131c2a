import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Prints the licenses and copyright notices of the jars in a directory: {@code java Notices.java LIB HOLDERS}. Standard input
 * lists the parts that must have a notice, as {@code library|part} or {@code library|}. Exits with 1 if one of them has none.
 *
 * <p>Some jars contain no notice, and some source jars only refer to a license. For such a part, the file HOLDERS has the years and holders,
 * and the terms come from another shipped jar with the same license. The build therefore downloads nothing for the notices.
 *
 * <p>All texts are read and written as Latin-1, which leaves their bytes unchanged.
 */
final class Notices {
    private static final Pattern LEGAL_FILE = Pattern.compile("(LICENSE|NOTICE)[^/]*(?<!\\.class)$");
    private static final Pattern COPYRIGHT = Pattern.compile("Copyright.*\\d{4}.*");

    /** SHA-256 of the terms without white space. An update of their jar must not silently replace them with another text. */
    private static final Map<String, String> SUMS = Map.of(
            "MIT", "eaf9b7a559ea4e12a265565be41d1c5b45215e8686a22e1cacd5f7e110819728",
            "BSD-3-Clause", "88df9a164276324f2821a8e5f95882877594c61ce3c3d5e60144f0ad8831b1c6");

    /** A library, or with a name, a part inside it. */
    private record Part(String library, String name) {
        @Override
        public String toString() {
            return name.isEmpty() ? library : name + " in " + library;
        }
    }

    private final List<Path> jars;
    private final Map<String, String> headingByText = new HashMap<>();

    private Notices(List<Path> jars) {
        this.jars = jars;
    }

    public static void main(String[] arguments) throws IOException, NoSuchAlgorithmException {
        Notices notices = new Notices(list(Path.of(arguments[0])).stream()
                .filter(file -> file.toString().endsWith(".jar"))
                .toList());
        Map<Part, List<String[]>> holders = readHolders(Path.of(arguments[1]));

        List<Part> missing = new ArrayList<>();
        for (String line : new String(System.in.readAllBytes(), ISO_8859_1).lines().toList()) {
            String[] fields = line.split("\\|", -1);
            Part part = new Part(fields[0], fields[1]);
            if (!holders.containsKey(part) && !notices.hasOwnNotice(part)) {
                missing.add(part);
            }
        }
        if (!missing.isEmpty()) {
            fail("these parts have no copyright notice: " + missing + ". Add their holders to deploy/build/dist/holders");
        }

        notices.printRecorded(holders);
        notices.printLegalFiles();
        if (System.out.checkError()) {
            fail("cannot write the notices");
        }
    }

    private static Map<Part, List<String[]>> readHolders(Path file) throws IOException {
        return Files.readAllLines(file, ISO_8859_1).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split("\\|"))
                .collect(Collectors.groupingBy(row -> new Part(row[0], row[1]), LinkedHashMap::new, Collectors.toList()));
    }

    /** A library's notice does not cover a part inside it, unless the file is named after that part. */
    private boolean hasOwnNotice(Part part) throws IOException {
        for (Path jar : jarsOf(part.library())) {
            for (Map.Entry<String, String> file : read(jar, LEGAL_FILE).entrySet()) {
                if (file.getKey().contains(part.name()) && COPYRIGHT.matcher(file.getValue()).find()) {
                    return true;
                }
            }
        }
        return false;
    }

    private void printRecorded(Map<Part, List<String[]>> holders) throws IOException, NoSuchAlgorithmException {
        for (Map.Entry<Part, List<String[]>> entry : holders.entrySet()) {
            Part part = entry.getKey();
            String license = entry.getValue().get(0)[2];
            String copyright = entry.getValue().stream().map(row -> "Copyright (c) " + row[3] + "\n").collect(Collectors.joining());
            String terms = terms(license);
            // The third clause of the BSD license names the holder.
            if (!copyright.contains("Google Inc.")) {
                terms = terms.replace("Google Inc.", "the copyright holder");
            }
            // A build without the cloud libraries lacks some of the jars.
            for (Path jar : jarsOf(part.library())) {
                print(jar.getFileName() + ", " + (part.name() + " " + license).strip(), copyright + "\n" + terms);
            }
        }
    }

    private String terms(String license) throws IOException, NoSuchAlgorithmException {
        // What follows the copyright line of uPlot's license, and the first paragraph of the comment in a file of Protocol Buffers.
        String terms = switch (license) {
            case "MIT" -> textOf("uplot", "/LICENSE$").replaceFirst("(?s).*?Copyright[^\n]*", "");
            case "BSD-3-Clause" -> textOf("protobuf-java", "/any\\.proto$").replaceFirst("(?s).*?\n//\n(.*?)\n\n.*", "$1").replaceAll("(?m)^// ?", "");
            default -> "";
        };
        byte[] sum = MessageDigest.getInstance("SHA-256").digest(terms.replaceAll("\\s", "").getBytes(ISO_8859_1));
        if (!HexFormat.of().formatHex(sum).equals(SUMS.get(license))) {
            fail("the terms of " + license + " were not found. In deploy/build/dist/Notices.java, name a jar that contains them");
        }
        return terms.strip();
    }

    private void printLegalFiles() throws IOException {
        for (Path jar : jars) {
            read(jar, LEGAL_FILE).forEach((name, text) -> print(jar.getFileName() + ", " + name, text));
        }
    }

    /** Prints a text under a heading. A text that was printed before is only named. */
    private void print(String heading, String text) {
        String trimmed = text.replaceFirst("\n+\\z", "");
        String first = headingByText.putIfAbsent(trimmed, heading);
        String body = first == null ? "\n\n" + trimmed : ": the same as " + first;
        System.out.writeBytes(("\n==== " + heading + body + "\n").getBytes(ISO_8859_1));
    }

    private List<Path> jarsOf(String library) {
        Pattern name = Pattern.compile(Pattern.quote(library) + "-\\d.*");
        return jars.stream().filter(jar -> name.matcher(jar.getFileName().toString()).matches()).toList();
    }

    private String textOf(String library, String file) throws IOException {
        List<Path> found = jarsOf(library);
        return found.isEmpty() ? "" : String.join("", read(found.get(0), Pattern.compile(file)).values());
    }

    /** Returns the texts of the jar's files whose names contain the pattern, sorted by name. */
    private static Map<String, String> read(Path jar, Pattern names) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : zip.stream().filter(entry -> names.matcher(entry.getName()).find()).toList()) {
                texts.put(entry.getName(), new String(zip.getInputStream(entry).readAllBytes(), ISO_8859_1).replace("\r", ""));
            }
        }
        return texts;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    private static void fail(String message) {
        System.err.println("notices: " + message);
        System.exit(1);
    }
}
