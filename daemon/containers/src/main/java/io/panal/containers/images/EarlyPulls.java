package io.panal.containers.images;

import io.panal.api.model.TaskStatus;
import io.panal.core.agent.AgentEffect;
import io.panal.core.agent.AgentEvent;
import io.panal.core.agent.TaskImage;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Pre-pulls the images of a service update while the old task still runs, so that the next task starts without
/// contacting a registry.
public final class EarlyPulls implements ImageSource {
    /// The time for which a pre-pulled image is reused: long enough for the old task to stop. Later, the tag may
    /// point to another image.
    private static final Duration VALIDITY = Duration.ofMinutes(1);

    /// Performs the actual image pulls.
    private final ImageSource source;
    /// The images pulled ahead of a service update that no task has used yet.
    private final Map<TaskImage, PrePulledImage> pulled = new ConcurrentHashMap<>();

    /// The store name of a pre-pulled image, and the time since the pull.
    private record PrePulledImage(String storeName, Stopwatch age) {}

    /// Wraps an image source with a short-lived cache of pre-pulled images.
    public EarlyPulls(ImageSource source) {
        this.source = source;
    }

    /// Pre-pulls an update's images, and reports success or failure to the agent. Reports even after an unexpected
    /// exception, because the update would otherwise wait forever.
    public void pull(AgentEffect.Pull pull, Consumer<AgentEvent> agent) {
        pulled.values().removeIf(old -> old.age().hasReached(VALIDITY));
        source.clearCachedFailures();
        String error = "internal error, see the node's log";
        try {
            for (TaskImage image : pull.request().images()) {
                pulled.put(image, new PrePulledImage(source.ensure(image), Stopwatch.start()));
            }
            error = "";
        } catch (IOException | IllegalArgumentException refused) {
            error = String.valueOf(refused.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            // The next daemon pulls again.
            if (!Thread.currentThread().isInterrupted()) {
                agent.accept(new AgentEvent.Pulled(
                        pull.task(), new TaskStatus.Pull(pull.request().id(), error)));
            }
        }
    }

    @Override
    public String ensure(TaskImage image) throws IOException, InterruptedException {
        PrePulledImage early = pulled.remove(image);
        return early == null || early.age().hasReached(VALIDITY) ? source.ensure(image) : early.storeName();
    }
}
