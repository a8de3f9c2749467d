package io.panal.node.engine.images;

import io.panal.core.agent.TaskImage;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.http.access.Caller;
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

/// `/distribution` and `/auth`: requests that a registry answers.
public final class RegistryCalls {
    private final Puller puller;
    private final RegistryClient registries;
    private final ServiceImages services;

    public RegistryCalls(RegistryClient registries, ServiceImages services) {
        this.services = services;
        this.registries = registries;
        this.puller = new Puller(registries, new NullContentSink());
    }

    public void routes(Router router) {
        router.on("GET", "/distribution/{name...}/json", this::inspectDistribution).on("POST", "/auth", this::login);
    }

    /// The image that a name means in its registry, or else on this manager.
    ///
    /// @throws HttpRefusal if neither has it
    public Puller.Resolved resolve(Reference name, String registryAuth) throws IOException {
        try {
            return puller.resolve(
                    new Puller.Order(name, credentials(registryAuth).confinedIf(Caller.isLimited())));
        } catch (RegistryException failure) {
            return services.resolve(name).orElseThrow(() -> Refusals.of(failure));
        }
    }

    /// Whether a registry answers for an image.
    public boolean isInRegistry(Reference name, TaskImage image) {
        try {
            Puller.Resolved _ = puller.resolve(
                    new Puller.Order(name, credentials(image.registryAuth()).confinedIf(image.isConfined())));
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private void inspectDistribution(Call call) throws IOException {
        Puller.Resolved resolved = resolve(
                parseReference(call.name("name")),
                call.exchange().header("X-Registry-Auth").orElse(""));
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

    /// @throws HttpRefusal if the text is no reference
    public static Reference parseReference(String text) throws HttpRefusal {
        try {
            return Reference.parse(text);
        } catch (InvalidReferenceException wrong) {
            throw new HttpRefusal(400, String.valueOf(wrong.getMessage()));
        }
    }

    /// Reads the two parameters that name an image. The tag, or a digest in its place, replaces the one in the
    /// name.
    ///
    /// @param tag empty to leave the name as it is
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

    /// Reads a name that an image is to get.
    ///
    /// @param tag the tag, as in [#parseReference(String, String)]
    /// @throws HttpRefusal if the name has a digest, which only the content can give, or could be taken for an id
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

    /// Reads the header `X-Registry-Auth`: base 64 of JSON. An unreadable one counts as none, as in dockerd.
    static RegistryCredentials credentials(Call call) {
        return credentials(call.exchange().header("X-Registry-Auth").orElse(""));
    }

    /// Reads the text of `X-Registry-Auth`.
    public static RegistryCredentials credentials(String header) {
        try {
            return RegistryAuth.read(header.strip());
        } catch (IOException unreadable) {
            return RegistryCredentials.anonymous();
        }
    }
}
