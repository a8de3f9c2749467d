package io.panal.node.engine.build;

import io.panal.builder.dockerfile.Build;
import io.panal.containers.lifecycle.OutputReceiver;
import io.panal.containers.logs.LogStream;
import io.panal.containers.store.StoredImage;
import java.nio.charset.StandardCharsets;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Prints build steps sequentially like the classic builder, even if the steps run concurrently.
///
/// The output of the first unfinished step is streamed immediately, and the output of later steps is buffered.
public final class ClassicSteps implements Build.ProgressListener {
    /// Limits the buffered output of a single step to about 2 MiB.
    private static final int BUFFERED_OUTPUT_MAX = 2 << 20;

    /// The text that replaces a build step's output beyond the buffer limit.
    private static final String CLIPPED_NOTICE =
            "\n[output clipped: more than 2 MiB before the steps above had ended]\n";

    /// The escape sequence that starts stderr output. The colour is the only way for clients to distinguish stderr
    /// from stdout.
    private static final String ANSI_RED = "\033[91m";

    private static final String ANSI_RESET = "\033[0m";

    /// Receives the build output for the client.
    private final Consumer<String> lines;
    /// Receives the image of each build stage before the target stage.
    private final Consumer<StoredImage> stages;
    /// The build steps whose output is not yet fully printed, by step number.
    private final TreeMap<Integer, BufferedStep> pendingSteps = new TreeMap<>();
    /// The number of the build step whose output is printed live: the first unfinished step.
    private int currentStepNumber = 1;
    /// Indicates that a build step has failed, which suppresses all further output.
    private boolean failed;

    /// Creates a printer that writes the build output to `lines`.
    ///
    /// @param stages the callback that receives the image of each stage before the target
    public ClassicSteps(Consumer<String> lines, Consumer<StoredImage> stages) {
        this.stages = stages;
        this.lines = lines;
    }

    @Override
    public synchronized Build.Step onStepStarted(Build.Heading heading) {
        BufferedStep step = new BufferedStep(heading.number());
        pendingSteps.put(heading.number(), step);
        step.print("Step %d/%d : %s\n".formatted(heading.number(), heading.total(), heading.text()));
        return step;
    }

    @Override
    public void onStageBuilt(StoredImage image) {
        stages.accept(image);
    }

    /// Discards the warning, because the classic builder prints no Dockerfile warnings.
    @Override
    public void warn(String rule, String text, int line) {}

    /// Prints the buffered output of the build steps in order, through the first unfinished step.
    private void advancePastFinishedSteps() {
        BufferedStep first = pendingSteps.get(currentStepNumber);
        while (first != null) {
            first.flush();
            if (!first.ended) {
                return;
            }
            pendingSteps.remove(currentStepNumber);
            currentStepNumber++;
            first = pendingSteps.get(currentStepNumber);
        }
    }

    /// The output of a build step, buffered until all earlier steps have finished.
    private final class BufferedStep implements Build.Step {
        /// The step's position in the build, starting at 1.
        private final int number;
        /// The output that is withheld until all earlier steps have finished.
        private final StringBuilder buffer = new StringBuilder();
        /// Indicates that output has been dropped at the buffer limit.
        private boolean clipped;
        /// Indicates that the build step has completed successfully.
        private boolean ended;

        BufferedStep(int number) {
            this.number = number;
        }

        /// Sends output to the client, or buffers the output while an earlier step still runs.
        private void print(String text) {
            synchronized (ClassicSteps.this) {
                if (failed) {
                    return;
                }
                if (number == currentStepNumber) {
                    flush();
                    lines.accept(text);
                } else if (buffer.length() + text.length() <= BUFFERED_OUTPUT_MAX) {
                    buffer.append(text);
                } else if (!clipped) {
                    clipped = true;
                    buffer.append(CLIPPED_NOTICE);
                }
            }
        }

        /// Sends the step's buffered output to the client.
        private void flush() {
            if (!buffer.isEmpty()) {
                lines.accept(buffer.toString());
                buffer.setLength(0);
            }
        }

        @Override
        public OutputReceiver output() {
            return (stream, bytes) -> {
                String text = new String(bytes, StandardCharsets.UTF_8);
                print(stream == LogStream.STDERR ? ANSI_RED + text + ANSI_RESET : text);
            };
        }

        @Override
        public void note(String line) {
            print(line + "\n");
        }

        @Override
        public void onCompleted(boolean cached) {
            synchronized (ClassicSteps.this) {
                ended = true;
                advancePastFinishedSteps();
            }
        }

        @Override
        public void onFailed(String message) {
            synchronized (ClassicSteps.this) {
                // Steps that are cancelled because of this one print nothing more.
                if (!failed) {
                    pendingSteps.values().forEach(BufferedStep::flush);
                    failed = true;
                }
            }
        }
    }
}
