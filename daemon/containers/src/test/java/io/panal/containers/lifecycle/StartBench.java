package io.panal.containers.lifecycle;

import io.panal.containers.plan.ContainerPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

/// Benchmarks the time to create and start a container, compared with `ctr run` in the same containerd.
///
/// The arguments are the number of containers and the number of concurrent starts: `...
/// io.panal.containers.lifecycle.StartBench 50 8`.
final class StartBench {

    private StartBench() {}

    public static void main(String[] arguments) throws Exception {
        int count = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 50;
        int concurrency = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 8;
        try (var host = new Host()) {
            for (int round = 1; round <= 3; round++) {
                measurePanal(host, round, count, concurrency);
                measureCtr(host, round, count, concurrency);
            }
        }
        System.exit(0);
    }

    private static void measurePanal(Host host, int round, int count, int concurrency) throws Exception {
        var plans = new ArrayList<ContainerPlan>();
        for (int i = 0; i < count; i++) {
            plans.add(Host.plan("sleep", "1000"));
        }
        measure("panal round %d".formatted(round), count, concurrency, i -> host.run(plans.get(i)));
        measure(
                "panal remove %d".formatted(round),
                count,
                concurrency,
                i -> host.containers.remove(plans.get(i).id(), true));
    }

    private static void measureCtr(Host host, int round, int count, int concurrency) throws Exception {
        var base = List.of("ctr", "-a", host.process.socket().toString(), "-n", "panal");
        measure(
                "ctr run round %d".formatted(round),
                count,
                concurrency,
                i -> runCommand(base, "run", "-d", "--null-io", BusyboxImage.NAME, "ctr" + i, "sleep", "1000"));
        measure("ctr remove %d".formatted(round), count, concurrency, i -> {
            runCommand(base, "task", "rm", "-f", "ctr" + i);
            runCommand(base, "container", "rm", "ctr" + i);
        });
    }

    private static void runCommand(List<String> base, String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(base);
        command.addAll(List.of(arguments));
        var process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(Path.of("/dev/null").toFile())
                .start();
        process.waitFor();
    }

    private interface IndexedOperation {
        void run(int number) throws IOException, InterruptedException;
    }

    private static void measure(String what, int count, int concurrency, IndexedOperation work)
            throws InterruptedException, ExecutionException {
        var free = new Semaphore(concurrency);
        var results = new ArrayList<Future<Long>>();
        long start = System.nanoTime();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < count; i++) {
                int number = i;
                results.add(threads.submit(() -> {
                    free.acquire();
                    try {
                        long begun = System.nanoTime();
                        work.run(number);
                        return System.nanoTime() - begun;
                    } finally {
                        free.release();
                    }
                }));
            }
        }
        var all = Duration.ofNanos(System.nanoTime() - start);
        var latencies = new ArrayList<Long>();
        for (var result : results) {
            latencies.add(result.get());
        }
        latencies.sort(null);
        System.out.printf(
                "%-18s %3d containers, %d at a time: %5d ms together, each p50 %4d ms, p99 %4d ms%n",
                what,
                count,
                concurrency,
                all.toMillis(),
                latencies.get(count / 2) / 1_000_000,
                latencies.get(count * 99 / 100) / 1_000_000);
    }
}
