package io.panal.web.lesson;

import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/// Maps the `backend` of a Killercoda course to the playground template that provides suitable machines.
final class Backends {
    /// The playground template for Killercoda courses that need a single Docker host.
    private static final String ONE_MACHINE_TEMPLATE = "1-machine-without-swarm";
    /// The playground template for courses with the backend `docker-swarm`.
    private static final String TWO_MACHINES_TEMPLATE = "2-machines-without-swarm";
    /// Matches the `imageid` values that any playground machine can replace: Killercoda's `ubuntu` in all sizes,
    /// and Katacoda's environments with Docker.
    private static final Pattern DOCKER_IMAGE_IDS = Pattern.compile("(ubuntu|docker|bash|coreos|linux).*");

    private Backends() {}

    /// Returns the name of the session template for a course's backend.
    ///
    /// @param backend the course's `backend` object: Panal's `{"template": "3-managers-2-workers"}`, or
    ///     Killercoda's `imageid`
    /// @throws InvalidCourseException if no template matches
    static String template(JsonNode backend) throws InvalidCourseException {
        String template = backend.path("template").asString("");
        if (!template.isEmpty()) {
            return template;
        }
        String image = backend.path("imageid").asString("ubuntu");
        if (image.equals("docker-swarm")) {
            return TWO_MACHINES_TEMPLATE;
        }
        if (DOCKER_IMAGE_IDS.matcher(image).matches()) {
            return ONE_MACHINE_TEMPLATE;
        }
        throw new InvalidCourseException(
                "it needs \"%s\", which is not available. If it only needs Docker, add a \"template\" to its backend"
                        .formatted(image));
    }
}
