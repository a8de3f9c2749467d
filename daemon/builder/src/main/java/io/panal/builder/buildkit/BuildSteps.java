package io.panal.builder.buildkit;

import io.panal.builder.dockerfile.Build;
import io.panal.builder.dockerfile.BuildException;
import io.panal.containers.lifecycle.OutputReceiver;
import io.panal.containers.logs.LogStream;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/// Reports the steps of a Dockerfile to a BuildKit client, each as a separate entry (vertex) of the progress
/// display.
final class BuildSteps implements Build.ProgressListener {
    /// Matches a `FROM` instruction, for counting the stages of a Dockerfile.
    private static final Pattern FROM_LINE = Pattern.compile("(?im)^[ \\t]*FROM[ \\t]");

    private final BuildProgress progress;
    private final Source dockerfile;
    /// The platform prefix of step titles, with a trailing space; empty for a single-platform build.
    private final String platform;
    private final Set<VisibleStep> runningSteps = ConcurrentHashMap.newKeySet();
    /// Records whether a step has failed. Only the first failure is displayed, because later failures are
    /// consequences.
    private final AtomicBoolean failed = new AtomicBoolean();

    /// A Dockerfile's name and content.
    ///
    /// @param name the name that the client displays
    record Source(String name, String text) {}

    /// Creates the step reporter for one platform of a build.
    ///
    /// @param platform the platform to display with each step; empty for a single-platform build
    BuildSteps(BuildProgress progress, Source dockerfile, String platform) {
        this.platform = platform.isEmpty() ? "" : platform + " ";
        this.progress = progress;
        this.dockerfile = dockerfile;
    }

    @Override
    public Build.Step onStepStarted(Build.Heading heading) {
        return heading.place().number() == 0 ? new HiddenStep() : new VisibleStep(heading);
    }

    @Override
    public void warn(String rule, String text, int line) {
        progress.warn(rule, text, new Failures.SourceRange(dockerfile.name(), dockerfile.text(), line, line));
    }

    /// Marks all running steps as failed, and returns the failure as a gRPC status with the failed Dockerfile
    /// lines, if known.
    RuntimeException failWithLocation(IOException failure) {
        String message = String.valueOf(failure.getMessage());
        List.copyOf(runningSteps).forEach(step -> step.onFailed(message));
        return failure instanceof BuildException wrong && wrong.firstLine() > 0
                ? Failures.statusAt(
                        new Failures.SourceRange(
                                dockerfile.name(), dockerfile.text(), wrong.firstLine(), wrong.lastLine()),
                        message)
                : Failures.toStatus(failure);
    }

    /// Formats a step's title, such as `[build 2/5] RUN make`. Like BuildKit, omits the stage if the Dockerfile
    /// has a single unnamed stage.
    private String formatTitle(Build.Heading heading) {
        boolean isOnly = heading.stage().equals("stage-0")
                && FROM_LINE.matcher(dockerfile.text()).results().count() == 1;
        String stage = isOnly ? "" : heading.stage() + " ";
        return "[%s%d/%d] %s"
                .formatted(
                        platform + stage,
                        heading.place().number(),
                        heading.place().total(),
                        heading.text());
    }

    /// Discards the progress of a step that creates no files and takes no time, such as `ENV`.
    private final class HiddenStep implements Build.Step {
        @Override
        public OutputReceiver output() {
            return (_, _) -> {};
        }

        @Override
        public void note(String line) {
            // Only the classic builder prints notes.
        }

        @Override
        public void onCompleted(boolean cached) {
            // The step was never shown.
        }

        @Override
        public void onFailed(String message) {
            failed.set(true);
        }
    }

    /// Reports a step that changes files as a task in the client's progress display.
    private final class VisibleStep implements Build.Step {
        /// This step's entry in the client's progress display.
        private final BuildProgress.Task task;

        VisibleStep(Build.Heading heading) {
            this.task = progress.begin(formatTitle(heading));
            runningSteps.add(this);
        }

        @Override
        public OutputReceiver output() {
            return (stream, bytes) -> task.reportOutput(stream == LogStream.STDERR ? 2 : 1, bytes);
        }

        @Override
        public void note(String line) {
            // Only the classic builder prints notes.
        }

        @Override
        public void onCompleted(boolean cached) {
            runningSteps.remove(this);
            task.complete(cached);
        }

        @Override
        public void onFailed(String message) {
            if (runningSteps.remove(this)) {
                task.fail(failed.compareAndSet(false, true) ? message : "context canceled");
            }
        }
    }
}
