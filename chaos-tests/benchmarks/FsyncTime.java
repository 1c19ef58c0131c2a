import io.raftkms.signer.operator.host.FsyncProbe;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/** Prints how long an fsync after a small append takes, in milliseconds: {@code java -cp SIGNER-NODE.jar FsyncTime.java DIRECTORY}. */
final class FsyncTime {
    private FsyncTime() {}

    public static void main(String[] arguments) throws IOException {
        double nanos = FsyncProbe.measure(Path.of(arguments[0])).median().toNanos();
        System.out.printf(Locale.ROOT, "%.2f%n", nanos / 1e6);
    }
}
