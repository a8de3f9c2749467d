package io.panal.manager.runtime;

import com.sun.management.OperatingSystemMXBean;
import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.JoinToken;
import io.panal.consensus.identity.SigningRequest;
import io.panal.kernel.time.Deadline;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// Measures the CPU time that a manager spends on join requests with an invalid token.
///
/// The arguments are the seconds to measure and the requests per second: `...
/// io.panal.manager.runtime.UnauthenticatedCallsBench 30 100`. Another process sends the requests, each over a new
/// connection.
final class UnauthenticatedCallsBench {
    private static final Duration WARM_UP = Duration.ofSeconds(40);

    private UnauthenticatedCallsBench() {}

    public static void main(String[] arguments) throws Exception {
        if (arguments.length == 3) {
            sendJoinRequests(arguments[0], Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]));
            return;
        }
        int seconds = Integer.parseInt(arguments[0]);
        Path directory = Files.createTempDirectory("panal-strangers-");
        try (var managers = new Managers(directory)) {
            Managers.Member first = managers.initialize();
            sleep(WARM_UP);
            double idle = measureCpuShare(seconds);
            Process clientProcess = new ProcessBuilder(
                            ProcessHandle.current().info().command().orElseThrow(),
                            "-cp",
                            System.getProperty("java.class.path"),
                            UnauthenticatedCallsBench.class.getName(),
                            first.address(),
                            Long.toString(seconds + WARM_UP.toSeconds()),
                            arguments[1])
                    .inheritIO()
                    .start();
            sleep(WARM_UP);
            double busy = measureCpuShare(seconds);
            clientProcess.waitFor();
            System.out.printf(
                    "idle %.2f %% of a core, with the requests %.2f %%: they cost %.2f %%%n",
                    100 * idle, 100 * busy, 100 * (busy - idle));
        }
        System.exit(0);
    }

    private static void sleep(Duration time) {
        Deadline end = Deadline.after(time);
        while (!end.isOver()) {
            LockSupport.parkNanos(end.remaining().toNanos());
        }
    }

    /// Measures this process's CPU usage for the specified number of seconds, as a fraction of a core.
    private static double measureCpuShare(int seconds) {
        var process = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long begun = System.nanoTime();
        long used = process.getProcessCpuTime();
        sleep(Duration.ofSeconds(seconds));
        return (double) (process.getProcessCpuTime() - used) / (System.nanoTime() - begun);
    }

    private static void sendJoinRequests(String address, int seconds, int requestsPerSecond) throws Exception {
        var token = JoinToken.create(CertificateAuthority.create(Instant.now()).certificate(), new SecureRandom());
        byte[] request = RawCalls.serialize(out -> {
            RawCalls.writeString(out, token.toString());
            RawCalls.writeString(out, SigningRequest.createPem(SigningRequest.newKey()));
            RawCalls.writeString(out, "");
        });
        var responses = new AtomicInteger();
        var rejections = new AtomicInteger();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                var clock = Executors.newSingleThreadScheduledExecutor()) {
            var _ = clock.scheduleAtFixedRate(
                    () -> threads.execute(() -> {
                        try (var calls = new RawCalls(address, Optional.empty())) {
                            boolean hasResponse = calls.call("Enroll", request).content().length > 0;
                            (hasResponse ? responses : rejections).incrementAndGet();
                        } catch (Exception _) {
                            rejections.incrementAndGet();
                        }
                    }),
                    0,
                    1_000_000_000L / requestsPerSecond,
                    TimeUnit.NANOSECONDS);
            sleep(Duration.ofSeconds(seconds));
            clock.shutdownNow();
        }
        System.out.printf("requests answered %d, turned away %d%n", responses.get(), rejections.get());
    }
}
