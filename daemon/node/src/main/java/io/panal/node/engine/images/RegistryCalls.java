package io.panal.node.engine.images;

import io.panal.core.agent.TaskImage;
import io.panal.gate.Caller;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.client.RegistryException;
import io.panal.images.manifest.Platform;
import io.panal.images.reference.Digest;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.Puller;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.formats.Refusals;
import io.panal.node.images.RegistryAuth;
import java.io.IOException;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Handles `/distribution` and `/auth`, which query a registry on the client's behalf. Also parses image
/// references and registry credentials.
public final class RegistryCalls {
    /// Resolves image names at registries, without downloading layers.
    private final Puller puller;
    /// Verifies the credentials of `docker login` at the registry.
    private final RegistryClient registries;
    /// Resolves the images that exist only on this manager.
    private final ServiceImages services;

    /// Creates the handlers that query registries.
    ///
    /// @param services the fallback for images that exist only on this manager
    public RegistryCalls(RegistryClient registries, ServiceImages services) {
        this.services = services;
        this.registries = registries;
        this.puller = new Puller(registries, new NullContentSink());
    }

    /// Registers the handlers of `GET /distribution/X/json` and `POST /auth`.
    public void routes(Router router) {
        router.on("GET", "/distribution/{name...}/json", this::inspectDistribution)
                .on("POST", "/auth", this::login);
    }

    /// Resolves an image name to a digest and platforms in the registry, or else in this manager's image store.
    ///
    /// @param registryAuth the value of the `X-Registry-Auth` header; empty for anonymous access
    /// @throws HttpRefusal if neither has the image
    public Puller.Resolved resolve(Reference name, String registryAuth) throws IOException {
        try {
            return resolveInRegistry(name, registryAuth);
        } catch (HttpRefusal refused) {
            return services.resolve(name).orElseThrow(() -> refused);
        }
    }

    /// Resolves an image name in its registry alone, although this manager may have built the image.
    public Puller.Resolved resolveInRegistry(Reference name, String registryAuth) throws IOException {
        try {
            return puller.resolve(
                    new Puller.Order(name, credentials(registryAuth).confinedIf(Caller.isLimited())));
        } catch (RegistryException failure) {
            throw Refusals.of(failure);
        }
    }

    /// Returns whether the registry resolves an image name with a task's credentials; false after any I/O failure.
    public boolean isInRegistry(Reference name, TaskImage image) {
        try {
            Puller.Resolved _ = puller.resolve(
                    new Puller.Order(name, credentials(image.registryAuth()).confinedIf(image.isConfined())));
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Handles `GET /distribution/{name}/json`, which reports an image's digest and platforms. With `registry`,
    /// this manager's own images do not count.
    private void inspectDistribution(Call call) throws IOException {
        Reference name = parseReference(call.name("name"));
        String login = call.exchange().header("X-Registry-Auth").orElse("");
        Puller.Resolved resolved =
                call.query().isSet("registry") ? resolveInRegistry(name, login) : resolve(name, login);
        ObjectNode node = JsonBodies.object();
        ObjectNode descriptor = node.putObject("Descriptor");
        descriptor.put("mediaType", resolved.target().mediaType());
        descriptor.put("digest", resolved.target().digest().toString());
        descriptor.put("size", resolved.target().size());
        ArrayNode platforms = node.putArray("Platforms");
        for (Platform platform : resolved.platforms()) {
            ObjectNode one = platforms.addObject();
            one.put("architecture", platform.architecture());
            one.put("os", platform.os());
            if (!platform.variant().isEmpty()) {
                one.put("variant", platform.variant());
            }
        }
        JsonBodies.respondJson(call, 200, node);
    }

    /// Handles `docker login` by verifying the credentials at the registry.
    private void login(Call call) throws IOException {
        ObjectNode body = JsonBodies.body(call);
        String server = body.path("serveraddress").asString("");
        String host = server.replaceFirst("^https?://", "").replaceFirst("/.*$", "");
        boolean hub = host.isEmpty() || host.equals("index." + Reference.DEFAULT_DOMAIN);
        try {
            registries.ping(
                    hub ? "registry-1." + Reference.DEFAULT_DOMAIN : host,
                    RegistryAuth.of(body).confinedIf(Caller.isLimited()));
        } catch (RegistryException failure) {
            throw Refusals.of(failure);
        }
        ObjectNode node = JsonBodies.object();
        node.put("Status", "Login Succeeded");
        node.put("IdentityToken", "");
        JsonBodies.respondJson(call, 200, node);
    }

    /// Parses an image reference from a request.
    ///
    /// @throws HttpRefusal with status 400 if the reference is invalid
    public static Reference parseReference(String text) throws HttpRefusal {
        try {
            return Reference.parse(text);
        } catch (InvalidReferenceException wrong) {
            throw new HttpRefusal(400, String.valueOf(wrong.getMessage()));
        }
    }

    /// Parses an image reference from separate name and tag parameters.
    ///
    /// @param tag a tag or digest that replaces the tag in the name; empty to leave the name unchanged
    static Reference parseReference(String name, String tag) throws HttpRefusal {
        Reference parsed = parseReference(name.endsWith(":") ? name.substring(0, name.length() - 1) : name);
        if (tag.isEmpty()) {
            return parsed;
        }
        if (Digest.isDigest(tag)) {
            return parseReference(parsed.name() + "@" + tag);
        }
        if (!Reference.isTag(tag)) {
            throw new HttpRefusal(400, "invalid tag format");
        }
        return new Reference(parsed.domain(), parsed.path(), Optional.of(tag), parsed.digest());
    }

    /// Parses the name to assign to an image, with `latest` as the default tag.
    ///
    /// @param tag the tag, as in [#parseReference(String, String)]
    /// @throws HttpRefusal if the name has a digest, which only the content can determine, or could be mistaken
    ///     for an image ID
    public static Reference parseNewName(String name, String tag) throws HttpRefusal {
        Reference requested = parseReference(name, tag);
        if (requested.digest().isPresent()) {
            throw new HttpRefusal(400, "refusing to create a tag with a digest reference");
        }
        if (requested.familiarName().equals("sha256")) {
            throw new HttpRefusal(400, "refusing to create an ambiguous tag using digest algorithm as name");
        }
        return requested.withDefaultTag();
    }

    /// Parses a request's `X-Registry-Auth` header, which is Base64-encoded JSON. An invalid header means
    /// anonymous access, as in dockerd.
    static RegistryCredentials credentials(Call call) {
        return credentials(call.exchange().header("X-Registry-Auth").orElse(""));
    }

    /// Parses the value of an `X-Registry-Auth` header. Returns anonymous credentials if the value is invalid.
    public static RegistryCredentials credentials(String header) {
        try {
            return RegistryAuth.read(header.strip());
        } catch (IOException unreadable) {
            return RegistryCredentials.anonymous();
        }
    }
}
