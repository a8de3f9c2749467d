package io.panal.cli.stack;

import io.panal.api.model.Label;
import io.panal.api.model.ReleaseSource;
import io.panal.api.request.Operation;
import io.panal.api.setting.ValueType;
import io.panal.api.text.Durations;
import io.panal.api.text.StackPatterns;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.cli.project.StackNames;
import io.panal.client.deploy.ImagePinning;
import io.panal.client.deploy.PreviewSpecs;
import io.panal.client.deploy.PreviewStack;
import io.panal.client.deploy.TargetStack;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.UserView;
import io.panal.compose.reading.Projects;
import io.panal.compose.reading.Request;
import io.panal.compose.stack.StackPlan;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Implements `stack deploy --preview`, which deploys the working directory as a stack of its own that expires.
final class PreviewDeploy {
    /// The definitions of the options for previews.
    static final String OPTIONS = """
            --domain string   With --preview, the domain of its host names (default: your wildcard of --names, else the swarm's)
            --expires string   With --preview, remove it and its data after this time (default 7d)
            --from string   With --preview, the environment whose files, stored settings and data it gets
            --no-data   With --preview, start with empty volumes
            --preview string   Deploy a preview of this name, such as pr-7
            """;

    private static final String DEFAULT_LIFETIME = "7d";

    private PreviewDeploy() {}

    /// Returns whether the options ask for a preview.
    ///
    /// @throws CommandFailure if they do not fit together
    static boolean isRequested(Arguments arguments) throws CommandFailure {
        boolean isPreview = arguments.has("preview");
        for (String flag :
                isPreview ? List.of("environment", "dry-run") : List.of("domain", "expires", "from", "no-data")) {
            if (arguments.has(flag)) {
                throw CommandFailure.because(
                        "--%s %s --preview".formatted(flag, isPreview ? "does not go with" : "needs"));
            }
        }
        return isPreview;
    }

    static int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String lifetime = arguments.text("expires", DEFAULT_LIFETIME);
        Instant expiry = session.now()
                .plus(Durations.parseWithDays(lifetime)
                        .filter(time -> time.toMinutes() >= 1)
                        .orElseThrow(() -> arguments.invalid(
                                "expires", lifetime, "must be a time of a minute or more, such as 12h or 3d")));
        Request plain = StackFile.toRequest(arguments, session);
        Optional<Request.Variant> from = StackNames.readVariant(arguments, "from");
        Request.Variant name = StackNames.readVariant(arguments, "preview").orElseThrow();
        if (Projects.hasVariant(plain.withVariant(Optional.of(name)), StackFile.disk(session))) {
            throw CommandFailure.because(
                    "%s is an environment, and a preview is deleted at its expiry: choose another name"
                            .formatted(name.suffix()));
        }
        UserView.Rights rights = new UserView(session.engine().get(Operation.SYSTEM_WHOAMI)).rights();
        Optional<String> source = from.isEmpty()
                ? Optional.empty()
                : findReadable(StackFile.readName(plain.withVariant(from), session), rights, session);

        Request request = plain.withVariant(Optional.of(new Request.Variant(arguments.text("from"), name.suffix())));
        StackFile file = StackFile.read(
                request, arguments, session, Optional.of(source.stream().toList()));
        StackPlan plan = file.planForSwarm(session);
        var specs = new PreviewSpecs(plan, chooseDomain(arguments, rights, session));
        var preview = new PreviewStack(session, plan.name(), source);
        preview.begin(expiry);
        preview.copySettings(specs::renameHosts);
        // The nodes copy while the manager builds.
        Set<String> copies = preview.beginCopies(arguments.isOn("no-data") ? List.of() : specs.listVolumes());
        ImagePinning pinning = StackDeploy.provideImages(plan, arguments, session);
        preview.awaitCopies(copies);
        ReleaseSource commit = file.readCommit(session).withMessage(arguments.text("message"));
        StackDeploy.deploy(
                plan,
                new StackDeploy.Release(specs.applyTo(TargetStack.of(plan)), pinning, commit),
                arguments,
                session);
        session.out()
                .println("Preview %s expires at %s.".formatted(plan.name(), expiry.truncatedTo(ChronoUnit.SECONDS)));
        return 0;
    }

    /// Returns a stack if the user may copy from it, and warns otherwise.
    private static Optional<String> findReadable(String stack, UserView.Rights rights, Session session) {
        if (rights.isAdmin()
                || StackPatterns.matches(rights.deploy(), stack)
                || StackPatterns.matches(rights.sources(), stack)) {
            return Optional.of(stack);
        }
        session.err()
                .println(
                        "Warning: the preview gets no data and no stored settings of %1$s, which you may not read: an administrator allows that with `panal user update NAME --copy-from %1$s`"
                                .formatted(stack));
        return Optional.empty();
    }

    /// Returns `--domain`, or the domain of the user's first wildcard, or of the swarm's; empty if there is none.
    private static String chooseDomain(Arguments arguments, UserView.Rights rights, Session session)
            throws CommandFailure, IOException {
        String ofSwarm = session.engine().swarm().labels().getOrDefault(Label.HTTPS_WILDCARDS.key(), "");
        return arguments.text(
                "domain",
                Stream.concat(rights.names().stream(), ValueType.split(ofSwarm).stream())
                        .filter(name -> name.startsWith("*."))
                        .map(name -> name.substring(2))
                        .findFirst()
                        .orElse(""));
    }
}
