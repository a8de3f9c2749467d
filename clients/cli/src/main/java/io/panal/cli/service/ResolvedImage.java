package io.panal.cli.service;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.client.deploy.RegistryImage;
import io.panal.client.engine.RegistryLogin;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The result of resolving a service's image in the registry.
///
/// @param headers the registry authentication headers to send with the service
record ResolvedImage(String headers, List<String> warnings) {
    /// Pins the spec's image to a digest, unless `--no-resolve-image` is set. An image that cannot be found stays
    /// unpinned and yields a warning.
    static ResolvedImage of(Session session, SpecEditor spec, Arguments arguments) throws CommandFailure, IOException {
        String image = RegistryImage.normalizeReference(spec.container().image());
        spec.container().put("Image", image);
        String headers =
                arguments.isOn("with-registry-auth") ? RegistryLogin.header(session.configuration(), image) : "";
        if (arguments.isOn("no-resolve-image")) {
            return new ResolvedImage(headers, List.of());
        }
        Optional<RegistryImage> found = RegistryImage.resolve(session.engine(), image, headers);
        found.ifPresent(registry -> registry.pin(spec.task(), image));
        return new ResolvedImage(
                headers, found.isPresent() ? List.of() : List.of(RegistryImage.unresolvedWarning(image)));
    }
}
