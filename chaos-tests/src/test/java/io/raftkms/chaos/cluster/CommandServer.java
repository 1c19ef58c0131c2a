package io.raftkms.chaos.cluster;

import java.io.InputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.Serializable;
import java.io.StringWriter;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The process behind {@link WarmCommands}. It runs one command after the other, and exits when its standard input ends. It
 * calls the program by reflection, because the harness is not compiled against the program.
 */
final class CommandServer {
    private CommandServer() {}

    /** @param merged whether standard error is part of the output */
    record Request(String directory, List<String> arguments, boolean merged) implements Serializable {}

    public static void main(String[] none) throws Exception {
        InputStream requests = System.in;
        PrintStream replies = System.out;
        System.setIn(InputStream.nullInputStream());
        System.setOut(System.err);
        Class.forName("io.raftkms.signer.program.LogSetup").getMethod("silence").invoke(null);
        try {
            while (requests.read() >= 0) {
                Program.Outcome outcome = run((Request) new ObjectInputStream(requests).readObject());
                ObjectOutputStream reply = new ObjectOutputStream(replies);
                reply.writeObject(outcome);
                reply.flush();
            }
        } catch (Throwable failure) {
            Thread.currentThread().getThreadGroup().uncaughtException(Thread.currentThread(), failure);
        }
        // A command may have left threads behind.
        Runtime.getRuntime().halt(0);
    }

    private static Program.Outcome run(Request request) throws ReflectiveOperationException {
        Object arguments = request.arguments().toArray(String[]::new);
        Object environment = environmentIn(Path.of(request.directory()));
        Object line = Class.forName("io.raftkms.signer.program.Program")
                .getMethod("commandLine", environment.getClass(), String[].class)
                .invoke(null, environment, arguments);
        StringWriter output = new StringWriter();
        StringWriter errors = new StringWriter();
        Class<?> type = Class.forName("picocli.CommandLine");
        type.getMethod("setOut", PrintWriter.class).invoke(line, new PrintWriter(output));
        type.getMethod("setErr", PrintWriter.class).invoke(line, new PrintWriter(request.merged() ? output : errors));
        int exitCode = (int) type.getMethod("execute", String[].class).invoke(line, arguments);
        return new Program.Outcome(exitCode, output.toString(), errors.toString());
    }

    private static Object environmentIn(Path directory) throws ReflectiveOperationException {
        Class<?> type = Class.forName("io.raftkms.signer.operator.host.Environment");
        Object own = type.getMethod("ofProcess").invoke(null);
        List<Object> values = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            values.add(
                    component.getName().equals("directory")
                            ? directory
                            : component.getAccessor().invoke(own));
        }
        return type.getConstructors()[0].newInstance(values.toArray());
    }
}
