package io.panal.client.migration;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The workloads of an engine, split by whether each migrates or stays behind. Finds the connections between the
/// two sides that a migration to or from Panal would break.
///
/// @param isBack whether the workloads move from Panal to Docker
/// @param projectByContainer the compose projects that could join the move, by container name
record WorkloadSplit(
        List<Workload> moving, List<Workload> staying, boolean isBack, Map<String, String> projectByContainer) {
    WorkloadSplit(List<Workload> moving, List<Workload> staying, boolean isBack) {
        this(moving, staying, isBack, Map.of());
    }

    /// Finds the ties that the migration would break: shared networks, volumes and namespaces, and control by
    /// tools such as Traefik. Possibly harmless cases become notes, and all others blocking errors.
    Findings findLosses() {
        var findings = new Findings();
        for (Workload neighbour : staying) {
            checkResources(neighbour, findings);
            checkController(neighbour, false, findings);
        }
        moving.forEach(workload -> checkController(workload, true, findings));
        return findings;
    }

    /// Reports the networks, volumes and namespaces that a migration would stop `neighbour` from sharing with the
    /// migrating workloads. The workload `neighbour` does not migrate.
    private void checkResources(Workload neighbour, Findings findings) {
        boolean willRun = neighbour.isActive() || allWorkloads().anyMatch(other -> controls(other, neighbour));
        for (String resource : neighbour.resources()) {
            List<Workload> sharers = moving.stream()
                    .filter(workload -> workload.resources().contains(resource))
                    .toList();
            if (sharers.isEmpty()) {
                continue;
            }
            boolean isNetwork = resource.startsWith("network ");
            String loss = isNetwork
                    ? "it stays behind, and no longer reaches %s on %s".formatted(joinNames(sharers), resource)
                    : "it stays behind, and no longer shares %s with %s".formatted(resource, joinNames(sharers));
            boolean cannotStartAgain = !isNetwork && !neighbour.isService();
            if (willRun || cannotStartAgain) {
                findings.addObstacle(neighbour.subject(), loss + ": " + suggestRemedy(neighbour));
            } else {
                findings.note(neighbour.subject(), loss + ", if it runs again");
            }
        }
    }

    /// Reports the services and containers that a program with access to the engine's socket can no longer manage
    /// or observe, because a migration separates the two.
    ///
    /// @param controller the service or container that uses the socket
    /// @param isMoving whether the controller migrates or stays behind
    private void checkController(Workload controller, boolean isMoving, Findings findings) {
        List<Workload> otherSide = isMoving ? staying : moving;
        List<Workload> targets = otherSide.stream()
                .filter(target -> controls(controller, target))
                .toList();
        for (Workload target : targets) {
            findings.addObstacle(
                    target.subject(),
                    "%s drives it through the engine's socket, and only one of them moves: %s"
                            .formatted(controller.subject(), suggestRemedy(isMoving ? target : controller)));
        }
        List<Workload> unseen = otherSide.stream()
                .filter(other -> (other.isActive() || other.isService()) && !targets.contains(other))
                .toList();
        boolean isUnknownProgram = KnownController.recognize(controller).isEmpty();
        if (controller.hasSocket() && controller.isActive() && isUnknownProgram && !unseen.isEmpty()) {
            String loss = "it uses the engine's socket, and no longer sees " + joinNames(unseen);
            // A dashboard that stays must not make every move need --force.
            if (isMoving) {
                findings.addObstacle(controller.subject(), loss + ": move it last");
            } else {
                findings.note(controller.subject(), loss);
            }
        }
    }

    /// Returns whether `controller` acts on `target` through the Engine API, judging by the target's labels and
    /// the controller's image and arguments.
    private boolean controls(Workload controller, Workload target) {
        Optional<KnownController> known = KnownController.recognize(controller);
        boolean canAct = controller.isActive() && (known.isPresent() || controller.hasSocket());
        if (!canAct || controller.equals(target)) {
            return false;
        }
        boolean hasLabel = known.isPresent()
                ? known.get().controls(target)
                : Stream.of(KnownController.values()).anyMatch(kind -> kind.hasLabelOn(target) && !isPresent(kind));
        Pattern name = Pattern.compile("(?<![\\w./-])" + Pattern.quote(target.name()) + "(?![\\w.-])");
        return hasLabel
                || (controller.hasSocket() && controller.arguments().stream().anyMatch(name.asPredicate()));
    }

    /// Returns whether any workload, migrating or not, runs the given controller program.
    private boolean isPresent(KnownController kind) {
        return allWorkloads()
                .anyMatch(workload -> KnownController.recognize(workload).equals(Optional.of(kind)));
    }

    /// Returns all services and containers, whether migrating or staying behind.
    private Stream<Workload> allWorkloads() {
        return Stream.concat(moving.stream(), staying.stream());
    }

    /// Returns advice for the user on how to migrate a workload that would otherwise stay behind.
    private String suggestRemedy(Workload neighbour) {
        String project = projectByContainer.get(neighbour.name());
        if (project != null) {
            return "name project %s too".formatted(project);
        }
        if (!neighbour.isService()) {
            String engine = isBack ? "Docker" : "Panal (DOCKER_HOST=unix://%s)".formatted(ServicePlan.PANAL_SOCKET);
            return "remove %s, and after the move create it in %s".formatted(neighbour.name(), engine);
        }
        return neighbour.isActive()
                ? "move %s too".formatted(neighbour.name())
                : "give %s the mode replicated with 0 replicas, so that it can move too".formatted(neighbour.name());
    }

    private static String joinNames(List<Workload> workloads) {
        return workloads.stream().map(Workload::name).collect(Collectors.joining(", "));
    }
}
