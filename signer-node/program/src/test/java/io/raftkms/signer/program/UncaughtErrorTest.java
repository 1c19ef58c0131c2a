package io.raftkms.signer.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.ratis.SerialFilter;
import io.raftkms.signer.config.LogFormat;
import io.raftkms.signer.config.LogLevel;
import io.raftkms.signer.config.LogSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.DefaultEventLoop;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** If a thread dies, the process ends with the exit code for that kind of error. */
@Tag("slow")
class UncaughtErrorTest {
    @ParameterizedTest
    @CsvSource({"java.lang.IllegalStateException, 30, RK-3005", "java.lang.OutOfMemoryError, 31, RK-3101"})
    void endsTheProcess(String failure, int exitCode, String code) throws Exception {
        Process process = java("-cp", System.getProperty("java.class.path"), Dying.class.getName(), failure);
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(output).isEqualTo(exitCode);
        assertThat(output).contains(code, "thread worker failed with " + failure, "To do: ");
    }

    /** Each case runs with the quietest log level. Exit code 0 means that the process went on. */
    @ParameterizedTest
    @CsvSource({
        "timer, 30",
        "event loop, 30",
        "panic, 30",
        "warning, 31",
        "disk, 31",
        "stuck log, 23",
        "second failure, 23",
        "harmless, 0"
    })
    void swallowedFailureEndsTheProcessUnlessItIsHarmless(String failure, int exitCode) throws Exception {
        Process process = java(
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Swallowing.class.getName(),
                failure);

        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
    }

    @Test
    void startThatLacksDescriptorsMayBeRepeated() {
        CommandException unreadable =
                new CommandException(MessageCode.DISK_READ_FAILED, "run.json", new IOException("Too many open files"));
        CommandException broken =
                new CommandException(MessageCode.DISK_READ_FAILED, "run.json", new IOException("Input/output error"));

        assertThatThrownBy(() -> ProcessFailStop.restartable(() -> {
                    throw unreadable;
                }))
                .isInstanceOfSatisfying(
                        CommandException.class,
                        failed -> assertThat(failed.exitCode().code()).isEqualTo(30));
        assertThatThrownBy(() -> ProcessFailStop.restartable(() -> {
                    throw broken;
                }))
                .isSameAs(broken);
    }

    /** The launcher configures the JVM to end in this case; its exit code is in the table of exit codes. */
    @Test
    void heapThatRunsOutEndsTheProcessWithTheCodeOfTheJvm() throws Exception {
        Process process = java(
                "-Xmx16m",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                Dying.class.getName(),
                "heap");
        process.getInputStream().readAllBytes();

        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).isEqualTo(3);
    }

    private static Process java(String... arguments) throws IOException {
        String[] command = new String[arguments.length + 1];
        command[0] = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        System.arraycopy(arguments, 0, command, 1, arguments.length);
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    /** A process in which the real libraries catch a failure. */
    static final class Swallowing {
        private Swallowing() {}

        public static void main(String[] arguments) throws Exception {
            LogSetup.apply(new LogSettings(LogFormat.TEXT, LogLevel.ERROR), false);
            SerialFilter.installUnlessSet();
            PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8) {
                @Override
                public void flush() {
                    if (arguments[0].equals("second failure")) {
                        arguments[0] = "";
                        DaemonThreads.report(Thread.currentThread(), new OutOfMemoryError());
                    }
                    while (arguments[0].equals("stuck log")) {
                        LockSupport.park();
                    }
                }
            };
            ProcessFailStop failStop = ProcessFailStop.install(err);
            Logger ratis = LoggerFactory.getLogger(GrpcUtil.class);
            switch (arguments[0]) {
                case "timer" -> {
                    ScheduledExecutorService timer = DaemonThreads.timer("timer");
                    timer.execute(() -> {
                        throw new NoClassDefFoundError();
                    });
                    timer.submit(() -> {}).get();
                }
                case "event loop" -> {
                    DefaultEventLoop loop = new DefaultEventLoop() {
                        @Override
                        protected void run() {
                            throw new NoClassDefFoundError();
                        }
                    };
                    loop.execute(() -> {});
                    loop.terminationFuture().await();
                }
                case "panic" ->
                    NettyChannelBuilder.forAddress("127.0.0.1", FreePorts.take())
                            .usePlaintext()
                            .offloadExecutor(task -> {
                                throw new IllegalStateException();
                            })
                            .build()
                            .getState(true);
                case "warning" -> GrpcUtil.warn(ratis, () -> "failed", new IOException(new OutOfMemoryError()));
                case "second failure" -> failStop.halt(MessageCode.DISK_WRITE_FAILED, "run.json", null);
                case "disk" -> failStop.halt(MessageCode.DISK_WRITE_FAILED, "run.json", new OutOfMemoryError());
                case "stuck log" -> failStop.halt(MessageCode.DISK_WRITE_FAILED, "run.json", new IOException());
                default -> {
                    ratis.warn("no connection", new IOException("Too many open files"));
                    for (Throwable remote : List.of(new OutOfMemoryError(), new IOException(new OutOfMemoryError()))) {
                        StatusRuntimeException received = Status.INTERNAL.asRuntimeException(
                                GrpcUtil.wrapException(remote).getTrailers());
                        ratis.warn("another member failed", GrpcUtil.unwrapThrowable(received));
                    }
                }
            }
            System.exit(0);
        }
    }

    /** A process in which a worker thread dies while the main thread waits, as in a member. */
    static final class Dying {
        private Dying() {}

        public static void main(String[] arguments) throws InterruptedException {
            PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
            ProcessFailStop.install(err);
            new Thread(() -> die(arguments[0]), "worker").start();
            new CountDownLatch(1).await();
        }

        private static void die(String failure) {
            switch (failure) {
                case "java.lang.IllegalStateException" -> throw new IllegalStateException();
                case "java.lang.OutOfMemoryError" -> throw new OutOfMemoryError();
                default -> throw new IllegalStateException("a heap of " + new long[1 << 24].length);
            }
        }
    }
}
