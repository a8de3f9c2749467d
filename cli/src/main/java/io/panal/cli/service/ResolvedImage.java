package io.panal.cli.service;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.client.deploy.RegistryImage;
import io.panal.client.engine.RegistryLogin;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The result of looking a service's image up in its registry.
///
/// @param headers the headers to send with the service
record ResolvedImage(String headers, List<String> warnings) {
    /// Pins a spec's image, unless the user disabled that; an image that cannot be found stays unchanged.
    static ResolvedImage of(Session session, SpecEditor spec, Arguments arguments) throws CommandFailure, IOException {
        String image = RegistryImage.normalizeReference(spec.container().text("Image"));
        spec.container().put("Image", image);
        String headers =
                arguments.isOn("with-registry-auth") ? RegistryLogin.header(session.configuration(), image) : "";
        if (arguments.isOn("no-resolve-image")) {
            return new ResolvedImage(headers, List.of());
        }
        Optional<RegistryImage> found = RegistryImage.resolve(session.engine(), image, headers);
        found.ifPresent(registry -> registry.pin(spec.task(), image));
        return new ResolvedImage(headers, found.isPresent() ? List.of() : List.of(RegistryImage.unresolvedWarning(image)));
    }
}
