package io.panal.cli.service;

import io.panal.cli.client.EngineClient;
import io.panal.cli.client.RefusedException;
import io.panal.cli.client.RegistryLogin;
import io.panal.cli.client.RequestPath;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandFailure;
import io.panal.cli.command.Session;
import io.panal.cli.json.JsonObject;
import io.panal.core.text.ImageNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// An image's current digest and platforms in its registry; a service is pinned to them.
///
/// @param digest empty when the registry names none
public record Registry(String digest, List<JsonObject> platforms) {
    /// @param headers to send with the service
    record Answer(String headers, List<String> warnings) {}

    /// Asks the daemon, which asks the image's registry.
    ///
    /// @param headers credentials of the registry, or empty
    /// @return empty when it cannot be found there
    public static Optional<Registry> ask(EngineClient engine, String image, String headers) throws IOException {
        try {
            JsonObject found =
                    engine.get(RequestPath.of("/distribution/", image, "/json").toString(), headers);
            return Optional.of(new Registry(found.text("Descriptor.digest"), found.trees("Platforms")));
        } catch (RefusedException _) {
            return Optional.empty();
        }
    }

    /// Puts both into a task's specification.
    public void pin(JsonObject task, String image) {
        String pinned = digest.isEmpty() || ImageNames.hasDigest(image) ? image : image + "@" + digest;
        task.make("ContainerSpec").put("Image", pinned);
        List<JsonObject> wanted = new ArrayList<>();
        for (JsonObject platform : platforms) {
            // An image for "arm" does not say which of its versions it needs.
            String architecture = platform.text("architecture");
            JsonObject one = JsonObject.empty();
            Spec.put(one, "Architecture", architecture.equalsIgnoreCase("arm") ? "" : architecture);
            Spec.put(one, "OS", platform.text("os"));
            wanted.add(one);
        }
        if (!wanted.isEmpty()) {
            Spec.putAll(task.make("Placement"), "Platforms", wanted);
        }
    }

    /// The reference with a tag or digest, as the registry is asked for it.
    public static String asked(String image) {
        return ImageNames.hasDigest(image) ? image : ImageNames.tagged(ImageNames.inTables(image));
    }

    /// Pins a spec's image, unless the user disabled that; an image that cannot be found stays unchanged.
    static Answer resolve(Session session, Spec spec, Arguments arguments) throws CommandFailure, IOException {
        String image = asked(spec.container().text("Image"));
        spec.container().put("Image", image);
        String headers =
                arguments.isOn("with-registry-auth") ? RegistryLogin.header(session.configuration(), image) : "";
        if (arguments.isOn("no-resolve-image")) {
            return new Answer(headers, List.of());
        }
        Optional<Registry> found = ask(session.engine(), image, headers);
        found.ifPresent(registry -> registry.pin(spec.task(), image));
        return new Answer(headers, found.isPresent() ? List.of() : List.of(unknown(image)));
    }

    /// What a user should know of an image that cannot be found.
    public static String unknown(String image) {
        return "image " + image + " could not be accessed on a registry to record\nits digest. Each node will access "
                + image + " independently,\npossibly leading to different nodes running different\n"
                + "versions of the image.\n";
    }
}
