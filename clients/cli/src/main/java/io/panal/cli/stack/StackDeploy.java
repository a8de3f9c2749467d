package io.panal.cli.stack;

import io.panal.api.model.ReleaseSource;
import io.panal.api.model.RouteClaim;
import io.panal.api.model.ServiceSpec;
import io.panal.api.text.Durations;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.deploy.DataGuard;
import io.panal.client.deploy.ImagePinning;
import io.panal.client.deploy.Rollout;
import io.panal.client.deploy.StackDeployment;
import io.panal.client.deploy.TargetStack;
import io.panal.client.deploy.VolumeRenewals;
import io.panal.client.route.SwarmRoutes;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceSpecView;
import io.panal.compose.stack.StackPlan;
import io.panal.kernel.system.CommandThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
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
            StackFile.OPTIONS + PreviewDeploy.OPTIONS + """
                    -d, --detach   Exit immediately instead of waiting for all tasks to run
                    --dry-run   Show what would change, and change nothing
                    """ + DataGuard.OPTION_HELP + """
                    -m, --message string   Note for the stack's history, beside the git commit
                    --no-build   Keep the running images of the services that have `build`
                    --no-cache   Build the images without the results of earlier builds
                    --prune   Remove what the file no longer has
                    --pull   Pull the base images of builds, even if the manager has them
                    -q, --quiet   Suppress progress output
                    -V, --renew-anon-volumes   Start with new anonymous volumes instead of the previous files
                    --resolve-image string   Query the registry to resolve image digest and supported platforms \
                    ("always", "changed", "never") (default "always")
                    --show-values   With --dry-run, print the values of variables, commands, labels and configs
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
        if (PreviewDeploy.isRequested(arguments)) {
            return PreviewDeploy.run(arguments, session);
        }
        if (arguments.isOn("dry-run")) {
            session.out().print(preview(arguments, session));
            return 0;
        }
        StackFile file = StackFile.read(arguments, session, true);
        StackPlan plan = file.planForSwarm(session);
        // The commit of the working directory would not be that of the running images.
        ReleaseSource source = arguments.isOn("no-build") ? ReleaseSource.NONE : file.readCommit(session);
        // A new JVM needs about as long to set up the JSON codec as the daemon needs for a small build.
        var conversion = new FutureTask<>(() -> TargetStack.of(plan));
        Thread.ofPlatform().daemon().name("convert").start(conversion);
        ImagePinning pinning = provideImages(plan, arguments, session);
        deploy(
                plan,
                new Release(CommandThreads.await(conversion), pinning, source.withMessage(arguments.text("message"))),
                arguments,
                session);
        return 0;
    }

    /// What a deployment applies, and what the history says about it.
    record Release(TargetStack target, ImagePinning pinning, ReleaseSource source) {}

    /// Builds the stack's images, or with `--no-build` takes those that run.
    static ImagePinning provideImages(StackPlan plan, Arguments arguments, Session session)
            throws CommandFailure, IOException {
        ImagePinning pinning = pinning(arguments, session);
        if (arguments.isOn("no-build")) {
            return pinning.withChosen(StackPromote.keepRunningImages(plan, session));
        }
        StackImages images = StackImages.check(plan, arguments, session);
        return pinning.withBuilt(isDryRun(arguments) ? images.preview() : images.buildAll());
    }

    private static boolean isDryRun(Arguments arguments) {
        return arguments.isOn("dry-run") || arguments.usage().name().equals("diff");
    }

    /// Deploys a release, waits for its tasks unless `--detach` is set, and prints its addresses.
    static void deploy(StackPlan plan, Release release, Arguments arguments, Session session)
            throws CommandFailure, IOException {
        Set<String> changed = toDeployment(release, arguments, session).run(release.source());
        if (!arguments.isOn("detach")) {
            Rollout.await(session, plan.name(), changed, timeout(arguments), arguments.isOn("quiet"));
        }
        Set<String> routed = plan.services().stream()
                .filter(spec -> !spec.routeClaim().equals(RouteClaim.NONE))
                .map(ServiceSpec::name)
                .collect(Collectors.toSet());
        if (!routed.isEmpty()) {
            SwarmRoutes.printAddresses(session, routed::contains);
        }
    }

    /// Prepares the deployment of a release with the command's options.
    static StackDeployment toDeployment(Release release, Arguments arguments, Session session) throws CommandFailure {
        return new StackDeployment(
                        session,
                        renewIfRequested(release.target(), arguments, session),
                        release.pinning(),
                        arguments.isOn("prune"))
                .leaveData(arguments.all(DataGuard.OPTION));
    }

    /// Returns the diff that a deployment would apply, or an empty string if nothing would change.
    static String preview(Arguments arguments, Session session) throws CommandFailure, IOException {
        if (arguments.isOn("show-values")) {
            session.showValues();
        }
        StackPlan plan = StackFile.read(arguments, session, true).planForSwarm(session);
        var release = new Release(TargetStack.of(plan), provideImages(plan, arguments, session), ReleaseSource.NONE);
        return toDeployment(release, arguments, session).preview();
    }

    /// Applies `--renew-anon-volumes` to the stack's services, and returns the stack.
    private static TargetStack renewIfRequested(TargetStack target, Arguments arguments, Session session) {
        if (arguments.isOn("renew-anon-volumes")) {
            target.services().forEach(spec -> VolumeRenewals.request(new ServiceSpecView(spec), session.now()));
        }
        return target;
    }

    /// Returns how long to wait for a stack's tasks: `--timeout`, by default ten minutes.
    static Duration timeout(Arguments arguments) {
        return Durations.parse(arguments.text("timeout", DEFAULT_TIMEOUT)).orElseThrow();
    }

    /// Returns the policy for resolving image tags to digests, from `--resolve-image` and `--with-registry-auth`.
    static ImagePinning pinning(Arguments arguments, Session session) throws CommandFailure {
        String word = arguments.text("resolve-image", "always");
        for (ImagePinning.Resolution resolution : ImagePinning.Resolution.values()) {
            if (resolution.name().toLowerCase(Locale.ROOT).equals(word)) {
                return new ImagePinning(resolution, session.configuration(), arguments.isOn("with-registry-auth"));
            }
        }
        throw arguments.invalid("resolve-image", word, "must be \"always\", \"changed\" or \"never\"");
    }
}
