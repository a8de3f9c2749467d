package io.panal.node.engine.build;

import io.panal.api.host.BuildParameters;
import io.panal.api.host.HostConfig;
import io.panal.api.model.User;
import io.panal.api.text.StackImageNames;
import io.panal.builder.buildkit.ContextKey;
import io.panal.builder.dockerfile.BuildScope;
import io.panal.containers.plan.ContainersException;
import io.panal.gate.Caller;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.images.reference.Reference;
import io.panal.node.engine.formats.ProgressLines;
import io.panal.node.engine.images.RegistryCalls;
import io.panal.node.host.BuildOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A request for the classic builder, with the receivers of its output.
///
/// @param steps the receiver of the build's text
/// @param deployer the user who builds; empty for an administrator
/// @param contextKey the stored context that the body changes; empty if the body is an archive
record ClassicBuild(
        Call call,
        BuildParameters.Order order,
        ProgressLines lines,
        BuildOutput steps,
        Optional<User> deployer,
        Optional<ContextKey> contextKey,
        StackBuildOptions ofStack) {
    /// Prepares the response for the current caller, without beginning it.
    static ClassicBuild of(Call call, BuildParameters.Order order) throws HttpRefusal {
        var lines = new ProgressLines(call.exchange());
        Optional<User> deployer = Caller.current().nonAdminUser();
        // `docker build -q` prints everything it receives, so it gets only the image's id or a failure's output.
        return new ClassicBuild(
                call,
                order,
                lines,
                new BuildOutput(lines::sendText, order.result().quiet(), deployer.isPresent()),
                deployer,
                ContextCalls.findDeltaKey(call),
                StackBuildOptions.of(call));
    }

    /// Returns the stack that the image is built for; empty for `docker build`.
    String stack() {
        return call.query().text("stack");
    }

    /// Returns the name of the service within its stack.
    String service() {
        return call.query().text("service");
    }

    /// Returns whether the request asks for another name than the one that Compose gives the service's image.
    boolean hasCustomTags() {
        return !order.result().tags().stream()
                .allMatch((StackImageNames.ofCompose(stack(), service()) + ":latest")::equals);
    }

    /// Returns the scope of an administrator's build. An image with a custom tag is for all stacks.
    BuildScope administratorScope() {
        return StackImageNames.isValid(stack()) && !hasCustomTags()
                ? new BuildScope(stack(), Optional.empty())
                : BuildScope.HOST;
    }

    /// Returns the names for the result. A deployer chooses none, because a tag could replace anybody's image.
    List<Reference> tags() throws HttpRefusal {
        List<Reference> tags = new ArrayList<>();
        for (String tag : deployer.isPresent()
                ? List.of(StackImageNames.of(stack(), service()))
                : order.result().tags()) {
            if (!tag.isEmpty()) {
                tags.add(RegistryCalls.parseNewName(tag, ""));
            }
        }
        return tags;
    }

    /// Returns the settings of the containers for `RUN`.
    HostConfig hostConfig() throws ContainersException {
        HostConfig requested = BuildOptions.of(order.commands());
        return deployer.map(user -> BuildOptions.confine(requested, user.rights()))
                .orElse(requested);
    }
}
