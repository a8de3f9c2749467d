package io.panal.cli.stack;

import io.panal.cli.command.Session;
import io.panal.client.deploy.RunningStack;
import io.panal.client.deploy.SpecValue;
import io.panal.client.deploy.TargetStack;
import io.panal.client.session.CommandFailure;
import io.panal.compose.reading.DockerRule;
import io.panal.compose.reading.FileSource;
import io.panal.compose.reading.Projects;
import io.panal.compose.reading.ReadResult;
import io.panal.compose.reading.Request;
import io.panal.compose.stack.Planning;
import io.panal.compose.stack.Stacks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Chooses between compose's and Docker's reading of a project by the values that its services run with.
///
/// Each [DockerRule] is tried alone, because a user of Docker may have made up for one, as by exporting `.env`.
/// Messages name keys and never values, which may be passwords.
record ReaderChoice(Request request, FileSource disk, Session session) {
    private static final String REMEDY = "`--read-as docker` or `--read-as compose`";

    /// What the running services have, of the values in which two readings differ.
    private enum Evidence {
        ALL_OF_COMPOSE,
        DOCKER,
        CONFLICTING,
        NONE
    }

    /// Returns the reading that keeps the running values, and warns of differences.
    ///
    /// @param hasSwarm false to only warn
    /// @throws CommandFailure if the user must choose
    ReadResult.Read choose(ReadResult.Read compose, boolean hasSwarm) throws CommandFailure, IOException {
        if (read(EnumSet.allOf(DockerRule.class))
                .filter(docker -> Projects.differingKeys(compose.project(), docker.project())
                        .isEmpty())
                .isPresent()) {
            return compose;
        }
        Set<SpecValue> running = hasSwarm ? runningValues(compose) : Set.of();
        ReadResult.Read chosen = compose;
        Set<DockerRule> rules = EnumSet.noneOf(DockerRule.class);
        List<String> conflicts = new ArrayList<>();
        for (DockerRule rule : DockerRule.values()) {
            Set<DockerRule> candidate = EnumSet.of(rule);
            candidate.addAll(rules);
            ReadResult.Read docker = read(candidate).orElse(chosen);
            List<String> keys = Projects.differingKeys(chosen.project(), docker.project());
            if (keys.isEmpty()) {
                continue;
            }
            String difference = "%s: `docker stack deploy` %s".formatted(String.join(", ", keys), rule.description());
            switch (running.isEmpty()
                    ? Evidence.NONE
                    : weigh(rule, plannedValues(chosen), plannedValues(docker), running)) {
                case ALL_OF_COMPOSE -> {}
                case NONE ->
                    session.err().println(difference + "; Panal reads it as compose does: choose with " + REMEDY);
                case CONFLICTING -> conflicts.add(difference);
                case DOCKER -> {
                    session.err()
                            .println(
                                    difference
                                            + "; the stack runs with such values, and keeps them unless you add `--read-as compose`");
                    rules.add(rule);
                    chosen = docker;
                }
            }
        }
        if (!conflicts.isEmpty()) {
            throw CommandFailure.because(String.join("\n", conflicts)
                    + "\nThe stack seems to run with Docker's values, so nothing was changed: add " + REMEDY);
        }
        return chosen;
    }

    private static Evidence weigh(
            DockerRule rule, Set<SpecValue> compose, Set<SpecValue> docker, Set<SpecValue> running) {
        if (compose.isEmpty() || docker.isEmpty()) {
            return Evidence.NONE;
        }
        Set<SpecValue> onlyCompose = subtract(compose, docker);
        Set<SpecValue> onlyDocker = subtract(docker, compose);
        boolean runsCompose = !Collections.disjoint(running, onlyCompose);
        boolean isEnvFile = rule == DockerRule.LITERAL_ENV_FILE;
        if (!Collections.disjoint(running, onlyDocker)) {
            if (isEnvFile) {
                return runsCompose ? Evidence.CONFLICTING : Evidence.DOCKER;
            }
            // An edit looks the same, such as from 1.1 to 1.10, or a new line in `.env`, and must not be ignored.
            return runsCompose ? Evidence.NONE : Evidence.CONFLICTING;
        }
        if (runsCompose) {
            return running.containsAll(onlyCompose) ? Evidence.ALL_OF_COMPOSE : Evidence.NONE;
        }
        List<String> paths = onlyDocker.stream().map(SpecValue::path).toList();
        boolean replacesLiteral = isEnvFile
                && running.stream()
                        .anyMatch(previous -> paths.contains(previous.path())
                                && previous.text().matches(".*[$\"'#].*"));
        return replacesLiteral ? Evidence.CONFLICTING : Evidence.NONE;
    }

    private static Set<SpecValue> subtract(Set<SpecValue> values, Set<SpecValue> others) {
        Set<SpecValue> rest = new HashSet<>(values);
        rest.removeAll(others);
        return rest;
    }

    /// Reads the project by some of Docker's rules, and returns empty if it is refused then.
    Optional<ReadResult.Read> read(Set<DockerRule> rules) {
        return Projects.read(request.withRules(rules), disk) instanceof ReadResult.Read read
                ? Optional.of(read)
                : Optional.empty();
    }

    private Set<SpecValue> runningValues(ReadResult.Read read) throws CommandFailure, IOException {
        return SpecValue.allOf(
                RunningStack.read(session.engine(), read.project().text("name").orElseThrow()).services().stream()
                        .map(service -> service.tree("Spec"))
                        .toList());
    }

    private Set<SpecValue> plannedValues(ReadResult.Read read) throws CommandFailure, IOException {
        var host = new ThisHost(Optional.of(session.engine()));
        return Stacks.plan(read.project(), disk, host, read.environment()) instanceof Planning.Planned planned
                ? SpecValue.allOf(TargetStack.of(planned.plan()).services())
                : Set.of();
    }
}
