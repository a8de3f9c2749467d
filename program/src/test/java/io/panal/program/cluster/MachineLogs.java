package io.panal.program.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/// Prints the last lines of the daemons' logs when a test fails, because the logs are deleted together with the
/// machines.
///
/// JUnit finds this class through `META-INF/services`.
public final class MachineLogs implements BeforeEachCallback, TestExecutionExceptionHandler {
    private static final int LINES = 40;
    private static final int REPEAT_DISTANCE = 5;
    private static final List<Path> STORAGES = new CopyOnWriteArrayList<>();
    private static final List<Tail> SAVED = new CopyOnWriteArrayList<>();

    /// The last lines of the log of one machine's daemon.
    private record Tail(String machine, String text) {}

    static void watch(Path storage) {
        STORAGES.add(storage);
    }

    /// Saves the logs of machines that are about to be removed. A test that closes its own fixture does so before
    /// JUnit sees the failure.
    static void save(Path storage) {
        SAVED.addAll(readTails(storage));
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        SAVED.clear();
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        STORAGES.forEach(MachineLogs::save);
        for (Tail tail : SAVED) {
            System.err.printf(
                    "The log of %s when %s failed:%n%s%n", tail.machine(), context.getDisplayName(), tail.text());
        }
        throw failure;
    }

    private static List<Tail> readTails(Path storage) {
        return Stream.ofNullable(storage.resolve("machines").toFile().listFiles())
                .flatMap(Stream::of)
                .sorted()
                .map(machine -> new Tail(machine.getName(), readTail(machine.toPath())))
                .toList();
    }

    private static String readTail(Path machine) {
        try {
            List<String> lines = withoutRepeats(Files.readAllLines(machine.resolve("panal.log")));
            return String.join("\n", lines.subList(Math.max(0, lines.size() - LINES), lines.size()));
        } catch (IOException unreadable) {
            return unreadable.toString();
        }
    }

    /// Returns the log without the lines that repeat a recent line, ignoring timestamps. Otherwise retry messages
    /// would hide the cause of the retries.
    private static List<String> withoutRepeats(List<String> lines) {
        List<String> kept = new ArrayList<>();
        for (String line : lines) {
            String text = line.substring(line.indexOf(' ') + 1);
            if (kept.reversed().stream().limit(REPEAT_DISTANCE).noneMatch(previous -> previous.endsWith(text))) {
                kept.add(line);
            }
        }
        return kept;
    }
}
