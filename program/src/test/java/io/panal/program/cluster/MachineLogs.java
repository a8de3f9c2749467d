package io.panal.program.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/// Prints the last lines of the daemons' logs when a test fails, because the logs are deleted together with the
/// machines.
///
/// JUnit finds this class through `META-INF/services`.
public final class MachineLogs implements TestExecutionExceptionHandler {
    private static final int LINES = 40;
    private static final int REPEAT_DISTANCE = 5;
    private static final List<Path> STORAGES = new CopyOnWriteArrayList<>();

    static void watch(Path storage) {
        STORAGES.add(storage);
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        for (Path storage : STORAGES) {
            Path machines = storage.resolve("machines");
            if (Files.isDirectory(machines)) {
                try (Stream<Path> all = Files.list(machines)) {
                    for (Path machine : all.sorted().toList()) {
                        print(context, machine);
                    }
                } catch (IOException unreadable) {
                    failure.addSuppressed(unreadable);
                }
            }
        }
        throw failure;
    }

    private static void print(ExtensionContext context, Path machine) throws IOException {
        List<String> lines = withoutRepeats(Files.readAllLines(machine.resolve("panal.log")));
        System.err.printf(
                "The log of %s when %s failed:%n%s%n",
                machine.getFileName(),
                context.getDisplayName(),
                String.join("\n", lines.subList(Math.max(0, lines.size() - LINES), lines.size())));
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
