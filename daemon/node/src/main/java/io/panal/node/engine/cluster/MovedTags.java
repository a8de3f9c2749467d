package io.panal.node.engine.cluster;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.core.engine.ApiRequest;
import io.panal.core.store.View;
import io.panal.http.HttpRefusal;
import io.panal.images.manifest.Platform;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.Puller;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Pins the image digest for `docker service update --image` from Docker CLI 29, which fails to resolve the digest
/// (docker/cli#7302).
///
/// That client sends the same request with and without `--no-resolve-image`. So a service that already has a
/// digest gets the new digest, and a service without a digest stays unpinned.
public final class MovedTags {
    /// The `User-Agent` prefix of Docker CLI 29, which fails to resolve image digests in service updates.
    private static final String AFFECTED_USER_AGENT = "Docker-Client/29.";
    private static final Pattern SERVICE_UPDATE_PATH = Pattern.compile("/services/([^/]+)/update");
    /// The service label in which `docker stack deploy` records the image name.
    private static final String STACK_IMAGE_LABEL = "com.docker.stack.image";

    /// Resolves an image tag to the current digest.
    private final Digests digests;

    /// Creates a request filter that adds the image digests that Docker CLI 29 omits from service updates.
    public MovedTags(Digests digests) {
        this.digests = digests;
    }

    /// Resolves an image reference to the current digest.
    @FunctionalInterface
    public interface Digests {
        /// Returns the digest and platforms to which an image reference currently points.
        ///
        /// @param registryAuth the credentials, in the format of the `X-Registry-Auth` header
        /// @throws HttpRefusal if there is no such image
        Puller.Resolved resolve(Reference name, String registryAuth) throws IOException;
    }

    /// A request whose image may have been pinned to a digest.
    ///
    /// @param warnings the messages for the user if the digest could not be resolved
    record PinResult(ApiRequest request, List<String> warnings) {}

    /// Pins the image to a digest in a service update from Docker CLI 29, because that client fails to resolve the
    /// digest. Returns all other requests unchanged, including invalid requests.
    ///
    /// @param userAgent the `User-Agent` header
    PinResult pinIfNeeded(ApiRequest request, String userAgent, View view) throws IOException {
        var unchanged = new PinResult(request, List.of());
        Optional<Service> service =
                userAgent.startsWith(AFFECTED_USER_AGENT) ? findUpdatedService(request, view) : Optional.empty();
        if (service.isEmpty()) {
            return unchanged;
        }
        try {
            return new PinResult(pinImage(request, service.get(), view), List.of());
        } catch (Codec.Malformed | InvalidReferenceException _) {
            return unchanged;
        } catch (HttpRefusal missing) {
            String warning = "could not get the image's digest, so nodes may run different versions of it: %s\n"
                            .formatted(missing.getMessage())
                    + "To pin the image later, use `panal service update --image`.";
            return new PinResult(request, List.of(warning));
        }
    }

    /// Returns the service that a request updates, or empty for rollbacks and all other requests.
    private static Optional<Service> findUpdatedService(ApiRequest request, View view) {
        Matcher update = SERVICE_UPDATE_PATH.matcher(request.path());
        boolean isUpdate = request.method().equals("POST")
                && update.matches()
                && !request.query().text("rollback").equals("previous");
        return isUpdate ? view.services().find(new Id<>(update.group(1))) : Optional.empty();
    }

    /// Resolves the new image tag of a service update, and returns the request with the digest and platforms
    /// added. Applies only if the service's previous image was pinned to a digest.
    private ApiRequest pinImage(ApiRequest request, Service service, View view)
            throws IOException, InvalidReferenceException {
        JsonNode spec = Codec.JSON.parse(request.body().getBytes(StandardCharsets.UTF_8));
        if (!(spec.path("TaskTemplate") instanceof ObjectNode task)
                || !(task.path("ContainerSpec") instanceof ObjectNode container)
                || isStackDeploy(spec, service)) {
            return request;
        }
        String image = container.path("Image").asString("");
        Reference requested = Reference.parse(image);
        Reference previous = Reference.parse(service.spec().taskTemplate().image());
        if (requested.digest().isPresent() || previous.digest().isEmpty()) {
            return request;
        }
        boolean keepsLogin =
                request.registryAuth().isEmpty() && requested.domain().equals(previous.domain());
        Puller.Resolved found = digests.resolve(
                requested,
                keepsLogin ? view.revisions().require(service.revision()).registryAuth() : request.registryAuth());
        container.put("Image", image + "@" + found.target().digest());
        setPlatforms(task, found.platforms());
        return new ApiRequest(
                request.method(), request.path(), request.query(), spec.toString(), request.registryAuth());
    }

    /// Returns whether a service update comes from `docker stack deploy`, recognized by a changed stack image
    /// label. Such an update needs no digest from the daemon, because that command resolves digests on the client
    /// if requested.
    private static boolean isStackDeploy(JsonNode spec, Service service) {
        return !spec.path("Labels")
                .path(STACK_IMAGE_LABEL)
                .asString("")
                .equals(service.spec().labels().getOrDefault(STACK_IMAGE_LABEL, ""));
    }

    /// Replaces the previous image's platforms in the task's placement, as other clients do.
    private static void setPlatforms(ObjectNode task, List<Platform> platforms) {
        if (platforms.isEmpty()) {
            return;
        }
        ObjectNode placement =
                task.path("Placement") instanceof ObjectNode existing ? existing : task.putObject("Placement");
        ArrayNode list = placement.putArray("Platforms");
        for (Platform platform : platforms) {
            // An image for "arm" does not say which of its versions it needs.
            String architecture = platform.architecture().equals("arm") ? "" : platform.architecture();
            list.addObject().put("Architecture", architecture).put("OS", platform.os());
        }
    }
}
