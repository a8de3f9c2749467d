package io.panal.client.deploy;

import io.panal.api.model.Label;
import io.panal.api.model.ReleaseSource;
import io.panal.api.reason.DeploymentText;
import io.panal.api.reason.EnvironmentText;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.Redaction;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;

/// Changes the running services of a stack as one release, without its files.
public record StackPatch(ClientSession session, String stack, ReleaseSource source) {
    /// The number of attempts, of which another client or a new leader may end each.
    private static final int ATTEMPTS_MAX = 40;

    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    /// Prepares a release that records only a message.
    public StackPatch(ClientSession session, String stack, String message) {
        this(session, stack, ReleaseSource.NONE.withMessage(message));
    }

    /// Fetches a stack's services, as a deployment sees them.
    public static List<ServiceView> listServices(EngineClient engine, String stack) throws IOException {
        return ServiceView.listOf(engine.list(
                CurrentStack.listRequest(Operation.SERVICE_LIST, stack).with("insertDefaults", false)));
    }

    /// Returns what [#apply] would do to these services, as `stack diff` prints it.
    public static String preview(List<ServiceView> services, Consumer<ServiceSpecView> change, Redaction redaction) {
        List<DeploymentStep.Update> updates = new ArrayList<>();
        for (ServiceView service : services) {
            ServiceSpecView spec = service.spec().copy();
            change.accept(spec);
            if (!spec.equals(service.spec())) {
                updates.add(new DeploymentStep.Update(
                        service,
                        spec,
                        new ServiceSpecView(CanonicalSpec.of(service.spec(), Map.of())),
                        new ServiceSpecView(CanonicalSpec.of(spec, Map.of()))));
            }
        }
        return Preview.ofUpdates(updates, redaction);
    }

    /// Updates each service whose spec `change` modifies, and returns their names. `change` must be idempotent.
    public Set<String> apply(Consumer<ServiceSpecView> change) throws CommandFailure, IOException {
        String deployment = UUID.randomUUID().toString();
        Set<String> changed = new TreeSet<>();
        for (int attempt = 1; ; attempt++) {
            try {
                applyOnce(change, deployment, changed);
                return changed;
            } catch (IOException failure) {
                if (attempt == ATTEMPTS_MAX || FailureKind.of(failure) == FailureKind.REFUSED) {
                    throw CommandFailure.because(EnvironmentText.PATCH_INCOMPLETE.format(failure.getMessage()) + "\n"
                            + EnvironmentText.REPEAT_PATCH.format());
                }
            }
            try {
                session.pause(RETRY_DELAY);
            } catch (InterruptedException _) {
                throw Interrupts.failure("interrupted");
            }
        }
    }

    private void applyOnce(Consumer<ServiceSpecView> change, String deployment, Set<String> changed)
            throws CommandFailure, IOException {
        List<ServiceView> services = new ArrayList<>(listServices(session.engine(), stack));
        // A service that waits for a job, such as a migration, must find the job's new run.
        services.sort(
                Comparator.comparing((ServiceView service) -> service.labels().containsKey(Label.DEPENDS_ON.key()))
                        .thenComparing(service -> !service.spec().mode().isReplicatedJob()));
        for (ServiceView service : services) {
            ServiceSpecView spec = service.spec().copy();
            change.accept(spec);
            if (!spec.equals(service.spec())) {
                if (changed.add(service.name())) {
                    session.out().println(DeploymentText.UPDATING_OBJECT.format("service " + service.name()));
                }
                session.engine()
                        .post(
                                StepOutcome.addOrigin(
                                                RequestPath.of(Operation.SERVICE_UPDATE, service.id()),
                                                deployment,
                                                source)
                                        .with("version", service.version())
                                        .with("registryAuthFrom", "spec")
                                        .with("companions", ","),
                                spec.map());
            }
        }
    }
}
