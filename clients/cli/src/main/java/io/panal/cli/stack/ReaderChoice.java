package io.panal.cli.stack;

import io.panal.cli.command.Session;
import io.panal.client.deploy.RunningStack;
import io.panal.client.deploy.SpecValue;
import io.panal.client.deploy.TargetStack;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceView;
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

/// Decides whether to interpret a project like `docker compose` or like `docker stack deploy`, by comparing both
/// results with the running services.
///
/// Each [DockerRule] is tested separately, because a Docker user may have worked around a single rule, for example
/// by exporting `.env`. Messages name keys and never values, which may be passwords.
record ReaderChoice(Request request, FileSource disk, Session session, Set<String> storedSecrets) {
    /// The part of a warning that names the options for choosing how compose files are interpreted.
    private static final String REMEDY = "`--read-as docker` or `--read-as compose`";
    /// The suffix of the warning that `docker stack deploy` and Compose interpret a file differently. The suffix
    /// says that the running stack keeps the current values.
    private static final String KEEPS_VALUES =
            "; the stack runs with such values, and keeps them unless you add `--read-as compose`";
    /// The advice on which value of `--read-as` to give.
    private static final String ADD_OPTION =
            "add `--read-as docker` if the files were written for `docker stack deploy`, or else `--read-as compose`";
    /// The error that asks for `--read-as` when compose and `docker stack deploy` would read different values.
    private static final String CHOOSE = "Compose reads these keys differently, so nothing was changed: " + ADD_OPTION;

    /// Shows whether a running stack was deployed with the parsing rules of `docker compose` or of
    /// `docker stack deploy`. Only values that differ between the two count.
    private enum Evidence {
        /// The running stack fully matches the way `docker compose` reads the files, and has no value specific
        /// to `docker stack deploy`.
        ALL_OF_COMPOSE,
        /// The running stack partly matches the way `docker compose` reads the files, and has no value
        /// specific to `docker stack deploy`.
        SOME_OF_COMPOSE,
        /// The running stack has values specific to the way `docker stack deploy` reads the files, and none
        /// specific to `docker compose`.
        DOCKER,
        /// The running services mix values from both interpretations of the files: compose's and that of
        /// `docker stack deploy`.
        BOTH,
        /// No running service has any of the values on which compose and `docker stack deploy` differ, as in a
        /// new stack.
        NONE,
        /// The running services cannot show which interpretation of the compose files was deployed: an
        /// interpretation cannot be planned, or both produce the same specs.
        NOT_COMPARABLE
    }

    /// Chooses between the parsing rules of `docker compose` and `docker stack deploy`, so that running services
    /// keep the current values. Returns the project as read with these rules, and warns about differences.
    ///
    /// @param hasSwarm whether to consult the running stack; false to only warn
    /// @throws CommandFailure if the user must choose with `--read-as`
    ReadResult.Read choose(ReadResult.Read compose, boolean hasSwarm) throws CommandFailure, IOException {
        if (isReadAlike(compose, EnumSet.allOf(DockerRule.class))) {
            return compose;
        }
        // Most projects differ only by their `.env`, and each rule that is tested reads the files again.
        Set<DockerRule> dotEnv = EnumSet.of(DockerRule.NO_DOT_ENV);
        Set<DockerRule> tested = isReadAlike(compose, EnumSet.complementOf(EnumSet.copyOf(dotEnv)))
                ? dotEnv
                : EnumSet.allOf(DockerRule.class);
        Set<SpecValue> running = hasSwarm ? runningValues(compose) : Set.of();
        Optional<Boolean> mayBeForDocker = Optional.empty();
        ReadResult.Read chosen = compose;
        Set<DockerRule> rules = EnumSet.noneOf(DockerRule.class);
        List<String> conflicts = new ArrayList<>();
        for (DockerRule rule : tested) {
            Set<DockerRule> candidate = EnumSet.of(rule);
            candidate.addAll(rules);
            ReadResult.Read docker = read(candidate).orElse(chosen);
            List<String> keys = Projects.differingKeys(chosen.project(), docker.project());
            if (keys.isEmpty()) {
                continue;
            }
            String difference = rule.describeFor(keys);
            Evidence evidence = hasSwarm
                    ? compareWithRunning(plannedValues(chosen), plannedValues(docker), running)
                    : Evidence.NOT_COMPARABLE;
            if (evidence == Evidence.ALL_OF_COMPOSE) {
                continue;
            }
            mayBeForDocker = mayBeForDocker.or(() -> Optional.of(mayDockerAccept(compose)));
            if (!mayBeForDocker.orElseThrow() && evidence != Evidence.DOCKER && evidence != Evidence.BOTH) {
                continue;
            }
            if (evidence == Evidence.DOCKER && rule == DockerRule.LITERAL_ENV_FILE) {
                session.err().println(difference + KEEPS_VALUES);
                rules.add(rule);
                chosen = docker;
            } else if (needsChoice(rule, evidence)) {
                conflicts.add(difference + (evidence == Evidence.NONE ? "" : "; the stack runs with such a value"));
            } else if (hasSwarm
                    && running.isEmpty()
                    && needsChoice(rule, Evidence.NONE)
                    && plannedValues(chosen).isEmpty()) {
                // The plan's errors follow. The question would otherwise come only after the user has fixed them.
                session.err().println(difference + ": " + ADD_OPTION);
            } else {
                session.err().println(difference + "; Panal reads it as compose does: choose with " + REMEDY);
            }
        }
        if (!conflicts.isEmpty()) {
            if (plan(chosen) instanceof Planning.Planned planned) {
                StackFile.warn(session, planned.remarks());
            }
            throw CommandFailure.because(String.join("\n", conflicts) + "\n" + CHOOSE);
        }
        return chosen;
    }

    private boolean mayDockerAccept(ReadResult.Read compose) {
        return Projects.mayDockerAccept(
                request,
                disk,
                read(EnumSet.of(DockerRule.LITERAL_ENV_FILE)).orElse(compose).project());
    }

    private boolean isReadAlike(ReadResult.Read compose, Set<DockerRule> rules) {
        return read(rules)
                .filter(docker -> Projects.differingKeys(compose.project(), docker.project())
                        .isEmpty())
                .isPresent();
    }

    /// Returns whether the user must state with `--read-as` if the files are interpreted as by `docker compose` or
    /// by `docker stack deploy`. The choice is required if a wrong guess could change a value that the application
    /// receives, such as a password.
    private static boolean needsChoice(DockerRule rule, Evidence evidence) {
        return switch (evidence) {
            case ALL_OF_COMPOSE, SOME_OF_COMPOSE, NOT_COMPARABLE -> false;
            // An edit looks like Docker's value, such as from 1.1 to 1.10, and must not be ignored.
            case DOCKER, BOTH -> true;
            // Users who write `.env` or `network_mode` intend the effect, and Docker users export `.env` anyway.
            case NONE -> rule != DockerRule.NO_DOT_ENV && rule != DockerRule.NO_NETWORK_MODE;
        };
    }

    /// Determines whether the running services match compose's or Docker's interpretation of the files,
    /// considering only the spec values that differ.
    private static Evidence compareWithRunning(Set<SpecValue> compose, Set<SpecValue> docker, Set<SpecValue> running) {
        if (compose.isEmpty() || docker.isEmpty() || compose.equals(docker)) {
            return Evidence.NOT_COMPARABLE;
        }
        Set<SpecValue> onlyCompose = subtract(compose, docker);
        boolean runsCompose = !Collections.disjoint(running, onlyCompose);
        if (!Collections.disjoint(running, subtract(docker, compose))) {
            return runsCompose ? Evidence.BOTH : Evidence.DOCKER;
        }
        if (!running.isEmpty() && running.containsAll(onlyCompose)) {
            return Evidence.ALL_OF_COMPOSE;
        }
        return runsCompose ? Evidence.SOME_OF_COMPOSE : Evidence.NONE;
    }

    private static Set<SpecValue> subtract(Set<SpecValue> values, Set<SpecValue> others) {
        Set<SpecValue> rest = new HashSet<>(values);
        rest.removeAll(others);
        return rest;
    }

    /// Reads the compose project with these parsing rules of `docker stack deploy`; empty if the project is then
    /// invalid.
    Optional<ReadResult.Read> read(Set<DockerRule> rules) {
        return Projects.read(request.withRules(rules), disk) instanceof ReadResult.Read read
                ? Optional.of(read)
                : Optional.empty();
    }

    /// Returns the individual spec values of the stack's running services.
    private Set<SpecValue> runningValues(ReadResult.Read read) throws CommandFailure, IOException {
        return SpecValue.allOf(
                RunningStack.listServices(
                                session.engine(), read.project().text("name").orElseThrow())
                        .stream()
                        .<JsonObject>map(ServiceView::spec)
                        .toList());
    }

    private Planning plan(ReadResult.Read read) throws CommandFailure, IOException {
        var host = new ThisHost(Optional.of(session.engine()), read.home().path(), storedSecrets);
        return Stacks.plan(read.project(), disk, host, read.environment());
    }

    /// Returns the individual spec values that deploying this project would produce; empty if planning fails.
    private Set<SpecValue> plannedValues(ReadResult.Read read) throws CommandFailure, IOException {
        return plan(read) instanceof Planning.Planned planned
                ? SpecValue.allOf(TargetStack.of(planned.plan()).services())
                : Set.of();
    }
}
