package io.panal.cli.stack;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.deploy.ImagePinning;
import io.panal.client.deploy.Rollout;
import io.panal.client.deploy.StackDeployment;
import io.panal.client.deploy.TargetStack;
import io.panal.client.route.SwarmRoutes;
import io.panal.client.session.CommandFailure;
import io.panal.compose.stack.StackPlan;
import io.panal.core.model.ReleaseSource;
import io.panal.core.model.RouteClaim;
import io.panal.core.model.ServiceSpec;
import io.panal.core.text.Durations;
import io.panal.kernel.system.CommandThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;

/// Implements `stack deploy`, which creates or updates a stack from a compose file.
final class StackDeploy implements Subcommand.Action {
    /// The default of `--timeout`: how long to wait for a stack's tasks to run.
    private static final String DEFAULT_TIMEOUT = "10m";
    private static final CommandUsage USAGE = new CommandUsage(
            "panal stack deploy",
            "[OPTIONS] [STACK]",
            "Deploy a new stack or update an existing stack",
            List.of("panal stack deploy", "panal stack up"),
            StackFile.OPTIONS + """
                    -d, --detach   Exit immediately instead of waiting for all tasks to run
                    --dry-run   Show what would change, and change nothing
                    -m, --message string   Note for the stack's history, beside the git commit
                    --prune   Remove what the file no longer has
                    -q, --quiet   Suppress progress output
                    --resolve-image string   Query the registry to resolve image digest and supported platforms \
                    ("always", "changed", "never") (default "always")
                    --timeout duration   Give up waiting after this time (default 10m)
                    --wait   Wait for all tasks to run; this is the default
                    --with-registry-auth   Send registry authentication details to Swarm agents
                    """,
            new CommandUsage.Arity(0, 1, false));

    private StackDeploy() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new StackDeploy());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        if (arguments.isOn("detach") && arguments.isOn("wait")) {
            throw CommandFailure.because("--detach and --wait exclude each other");
        }
        session.engine().connectEarly();
        if (arguments.isOn("dry-run")) {
            session.out().print(preview(arguments, session));
            return 0;
        }
        StackFile file = StackFile.read(arguments, session, true);
        StackPlan plan = file.plan(session, Optional.of(session.engine()));
        ReleaseSource source = file.readCommit(session).withMessage(arguments.text("message"));
        // A new JVM needs about as long to set up the JSON codec as the daemon needs for a small build.
        var conversion = new FutureTask<>(() -> TargetStack.of(plan));
        Thread.ofPlatform().daemon().name("convert").start(conversion);
        ImagePinning pinning = pinning(arguments, session)
                .withBuilt(StackImages.buildAll(plan.builds(), session, arguments.isOn("quiet")));
        TargetStack target = CommandThreads.await(conversion);
        var deployment = new StackDeployment(session, target, pinning, arguments.isOn("prune"));
        Set<String> changed = deployment.run(source);
        if (!arguments.isOn("detach")) {
            Rollout.await(session, target.stack(), changed, timeout(arguments), arguments.isOn("quiet"));
        }
        Set<String> routed = plan.services().stream()
                .filter(spec -> !spec.routeClaim().equals(RouteClaim.NONE))
                .map(ServiceSpec::name)
                .collect(Collectors.toSet());
        if (!routed.isEmpty()) {
            SwarmRoutes.printAddresses(session, routed::contains);
        }
        return 0;
    }

    /// Returns the diff that a deployment would apply, or an empty string if nothing would change.
    static String preview(Arguments arguments, Session session) throws CommandFailure, IOException {
        StackPlan plan = StackFile.readAndPlan(arguments, session);
        ImagePinning pinning = pinning(arguments, session).withBuilt(StackImages.previewBuilds(plan.builds(), session));
        return new StackDeployment(session, TargetStack.of(plan), pinning, arguments.isOn("prune")).preview();
    }

    /// Returns how long to wait for a stack's tasks: `--timeout`, by default ten minutes.
    static Duration timeout(Arguments arguments) {
        return Durations.parse(arguments.text("timeout", DEFAULT_TIMEOUT)).orElseThrow();
    }

    /// Returns the policy for resolving image tags to digests, from `--resolve-image` and `--with-registry-auth`.
    private static ImagePinning pinning(Arguments arguments, Session session) throws CommandFailure {
        String word = arguments.text("resolve-image", "always");
        for (ImagePinning.Resolution resolution : ImagePinning.Resolution.values()) {
            if (resolution.name().toLowerCase(Locale.ROOT).equals(word)) {
                return new ImagePinning(resolution, session.configuration(), arguments.isOn("with-registry-auth"));
            }
        }
        throw arguments.invalid("resolve-image", word, "must be \"always\", \"changed\" or \"never\"");
    }
}
