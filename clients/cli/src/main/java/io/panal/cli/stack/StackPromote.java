package io.panal.cli.stack;

import io.panal.api.model.ServiceSpec;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.project.StackNames;
import io.panal.client.deploy.DataGuard;
import io.panal.client.deploy.ImagePinning.ChosenImage;
import io.panal.client.deploy.Promotion;
import io.panal.client.deploy.StackPatch;
import io.panal.client.deploy.TargetStack;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.compose.stack.StackPlan;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Implements `stack promote`, which deploys an environment's files with the images of another environment's
/// release.
final class StackPromote {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal stack promote",
            "[OPTIONS] [STACK]",
            "Deploy an environment with the images that another one has tested; nothing is built",
            StackFile.OPTIONS + """
                    -d, --detach   Exit immediately instead of waiting for all tasks to run
                    --dry-run   Show what would change, and change nothing
                    --from string   Environment whose images to take, such as staging
                    """ + DataGuard.OPTION_HELP + """
                    -m, --message string   Note for the stack's history
                    --prune   Remove what the file no longer has
                    -q, --quiet   Suppress progress output
                    --release uint   Take this release (default: the newest, if it has succeeded)
                    --timeout duration   Give up waiting after this time (default 10m)
                    --with-registry-auth   Send registry authentication details to Swarm agents
                    """,
            CommandUsage.Arity.OPTIONAL);

    private StackPromote() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, StackPromote::run);
    }

    private static int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        if (!arguments.has("from")) {
            throw CommandFailure.because("name the environment whose images to take, as in --from staging");
        }
        StackPlan plan = StackFile.read(arguments, session, true).planForSwarm(session);
        String source = StackFile.readName(
                StackFile.toRequest(arguments, session).withVariant(StackNames.readVariant(arguments, "from")),
                session);
        if (source.equals(plan.name())) {
            throw CommandFailure.because(
                    "stack %s cannot be promoted to itself: choose the target with -e".formatted(source));
        }
        Promotion promotion = Promotion.of(session, source, arguments.text("release"));
        List<Promotion.Receiver> receivers = plan.services().stream()
                .map(spec -> new Promotion.Receiver(
                        spec.name(),
                        spec.taskTemplate().image(),
                        isBuilt(spec, plan),
                        !StackPlan.volumes(spec).isEmpty()))
                .toList();
        var release = new StackDeploy.Release(
                TargetStack.of(plan),
                StackDeploy.pinning(arguments, session).withChosen(promotion.chooseImages(plan.name(), receivers)),
                promotion.describe(arguments.text("message")));
        if (arguments.isOn("dry-run")) {
            session.out()
                    .print(StackDeploy.toDeployment(release, arguments, session).preview());
            return 0;
        }
        session.out()
                .println("Promoting release %d of %s to %s"
                        .formatted(promotion.tested().releaseNumber(), source, plan.name()));
        StackDeploy.deploy(plan, release, arguments, session);
        return 0;
    }

    /// Returns the running image of each service whose image the files build.
    ///
    /// @throws CommandFailure if no service runs such an image
    static Map<String, ChosenImage> keepRunningImages(StackPlan plan, Session session)
            throws CommandFailure, IOException {
        Map<String, ServiceSpecView> running = listSpecs(plan.name(), session);
        Map<String, ChosenImage> images = new TreeMap<>();
        for (ServiceSpec spec : plan.services().stream()
                .filter(planned -> isBuilt(planned, plan))
                .toList()) {
            ServiceSpecView holder = Stream.concat(Stream.of(spec), plan.services().stream())
                    .filter(other -> other.taskTemplate()
                            .image()
                            .equals(spec.taskTemplate().image()))
                    .flatMap(other -> Stream.ofNullable(running.get(other.name())))
                    .findFirst()
                    .orElseThrow(() -> CommandFailure.because(
                            "service %s does not run yet, so it has no image to keep: deploy without --no-build"
                                    .formatted(spec.name())));
            images.put(spec.name(), ChosenImage.of(holder, true));
        }
        return images;
    }

    private static boolean isBuilt(ServiceSpec spec, StackPlan plan) {
        return plan.builds().stream()
                .anyMatch(build -> build.image().equals(spec.taskTemplate().image()));
    }

    private static Map<String, ServiceSpecView> listSpecs(String stack, Session session)
            throws CommandFailure, IOException {
        return StackPatch.listServices(session.engine(), stack).stream()
                .collect(Collectors.toMap(ServiceView::name, ServiceView::spec));
    }
}
