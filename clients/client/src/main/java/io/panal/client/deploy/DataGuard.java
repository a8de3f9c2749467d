package io.panal.client.deploy;

import io.panal.api.reason.PreflightText;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.MountView;
import io.panal.client.view.ObjectionView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Asks the swarm whether a change would leave data behind or split it over nodes, before the change is sent.
///
/// @param accepted the values of `--leave-data`: what the user means to leave behind
public record DataGuard(EngineClient engine, List<String> accepted) {
    /// The name of the option with which a user accepts that data stays behind.
    public static final String OPTION = "leave-data";

    /// The definition and help of [#OPTION].
    public static final String OPTION_HELP = "--leave-data list   Leave this volume or path behind\n";

    /// The statuses of an invalid or forbidden change, which its own request reports, and of a daemon without the
    /// check, such as Docker's.
    private static final List<Integer> UNCHECKED_STATUSES = List.of(400, 403, 404);

    /// Limits the objections in an error, because each slot may have a volume.
    private static final int LISTED_MAX = 10;

    public DataGuard {
        accepted = List.copyOf(accepted);
    }

    /// The swarm's objections to a change.
    ///
    /// @param refusals the objections that stand, each with its remedy
    /// @param names the values of [#OPTION] that would accept them, as far as they can be accepted
    /// @param warnings the objections that the user has accepted
    public record Verdict(List<String> refusals, List<String> names, List<String> warnings) {
        /// The verdict without objections.
        static final Verdict NONE = new Verdict(List.of(), List.of(), List.of());

        /// Returns the refusals for a terminal, followed by the options that accept them.
        List<String> describe() {
            List<String> lines = new ArrayList<>(refusals);
            if (!names.isEmpty()) {
                lines.add(PreflightText.TO_LEAVE_DATA.format(names.stream()
                        .map(name -> name.matches("[\\w./:-]+") ? name : "'" + name + "'")
                        .map(name -> "--" + OPTION + " " + name)
                        .collect(Collectors.joining(" "))));
            }
            return lines;
        }

        /// Fails if an objection stands.
        public void require() throws CommandFailure {
            if (!refusals.isEmpty()) {
                throw CommandFailure.because(
                        String.join("\n", describe()) + "\n" + PreflightText.NOTHING_WAS_CHANGED.format());
            }
        }
    }

    /// Checks the services of a stack's file.
    Verdict checkFile(TargetStack target, boolean prune) throws IOException {
        return check(
                RequestPath.of(Operation.MOUNT_CHECK)
                        .with("stack", target.stack())
                        .with("prune", prune ? "1" : ""),
                target.services());
    }

    /// Checks the spec with which a service is to be created or updated.
    public Verdict checkService(ServiceSpecView spec) throws IOException {
        return check(RequestPath.of(Operation.MOUNT_CHECK), List.of(spec));
    }

    /// Checks the return of a service to its previous spec.
    public Verdict checkRollback(ServiceView service) throws IOException {
        return service.hasPreviousSpec()
                ? check(RequestPath.of(Operation.MOUNT_CHECK).with("rollback", "1"), List.of(service.previousSpec()))
                : Verdict.NONE;
    }

    /// Checks the return of a stack to a release.
    ///
    /// @param release the release's number; empty for the one that a rollback chooses
    public Verdict checkRollback(String stack, String release) throws IOException {
        return check(
                RequestPath.of(Operation.MOUNT_CHECK)
                        .with("stack", stack)
                        .with("rollback", "1")
                        .with("release", release),
                List.of());
    }

    private Verdict check(RequestPath path, List<JsonObject> specs) throws IOException {
        List<ObjectionView> objections;
        try {
            List<Object> services = specs.stream()
                    .<Object>map(spec -> reduce(new ServiceSpecView(spec)).map())
                    .toList();
            objections = ObjectionView.listOf(
                    engine.post(path, Map.of("Services", services)).trees("Objections"));
        } catch (RefusedException refused) {
            if (UNCHECKED_STATUSES.contains(refused.status())) {
                return Verdict.NONE;
            }
            throw refused;
        }
        Map<Boolean, List<ObjectionView>> byStanding = objections.stream()
                .collect(Collectors.partitioningBy(objection -> Collections.disjoint(objection.names(), accepted)));
        List<ObjectionView> standing = byStanding.getOrDefault(true, List.of());
        return new Verdict(
                standing.stream()
                        .limit(LISTED_MAX)
                        .map(objection -> objection.cause() + "\n  "
                                + (objection.names().isEmpty()
                                                ? PreflightText.TO_KEEP_DATA_WHOLE
                                                : PreflightText.TO_KEEP_DATA_IN_USE)
                                        .format(objection.remedy()))
                        .toList(),
                standing.stream()
                        .flatMap(objection -> objection.names().stream().limit(1))
                        .distinct()
                        .toList(),
                byStanding.getOrDefault(false, List.of()).stream()
                        .limit(LISTED_MAX)
                        .map(objection -> PreflightText.WARNING_LINE.format(objection.cause()))
                        .toList());
    }

    /// Returns the parts of a spec that decide where its files are. The size of a deployer's request is limited.
    private static JsonObject reduce(ServiceSpecView spec) {
        ContainerSpecView full = spec.containerSpec();
        JsonObject reduced = JsonObject.empty().put("Name", spec.name()).put("Mode", spec.mode());
        JsonObject container = reduced.make("TaskTemplate.ContainerSpec").put("Image", full.image());
        List<MountView> mounts = full.mounts();
        container.put("Mounts", mounts.stream().map(JsonObject::map).toList());
        for (ObjectKind kind : ObjectKind.FILES) {
            container.put(
                    kind.referencesField(),
                    full.trees(kind.referencesField()).stream()
                            .map(file -> Map.of("File", Map.of("Name", file.text("File.Name"))))
                            .toList());
        }
        reduced.make("TaskTemplate.Placement").put("Constraints", spec.constraints());
        return mounts.stream().anyMatch(mount -> mount.source().contains("{{"))
                ? reduced.put("Labels", spec.labelsObject())
                : reduced;
    }
}
