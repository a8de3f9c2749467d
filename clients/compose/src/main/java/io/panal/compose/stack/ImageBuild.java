package io.panal.compose.stack;

import io.panal.compose.tree.Place;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// An image that a deployment builds before changing the stack.
///
/// @param image the image's name with a tag, as in the service specs
/// @param context the absolute path of a directory, or the URL of a repository or archive
/// @param dockerfile the Dockerfile's path, absolute or relative to the context
/// @param inline the text that replaces the Dockerfile
/// @param parameters the query parameters of `POST /build`, except the parameters for the context
/// @param place the position of the key `build` in the compose file
/// @param extras what the build needs beyond the classic builder's parameters
public record ImageBuild(
        String image,
        String context,
        String dockerfile,
        Optional<String> inline,
        List<Map.Entry<String, String>> parameters,
        Place place,
        Extras extras) {
    /// The further inputs of a build.
    ///
    /// @param contexts the values of `additional_contexts` by name: a directory, `service:NAME` or
    ///     `docker-image://NAME`
    /// @param secrets the contents of the build's secrets by ID, in Base64
    /// @param yieldsToRegistry whether the image is built only if no registry has its name
    public record Extras(Map<String, String> contexts, Map<String, String> secrets, boolean yieldsToRegistry) {
        /// The start of a context that is another service's image.
        public static final String SERVICE = "service:";
        /// The start of a context that is any image.
        public static final String IMAGE = "docker-image://";

        /// The extras of a build that has only its own context.
        public static final Extras NONE = new Extras(Map.of(), Map.of(), false);

        public Extras {
            contexts = Collections.unmodifiableMap(new TreeMap<>(contexts));
            secrets = Collections.unmodifiableMap(new TreeMap<>(secrets));
        }

        @Override
        public String toString() {
            return contexts + " " + secrets.keySet();
        }
    }

    public ImageBuild {
        parameters = List.copyOf(parameters);
    }

    /// Returns the values of a query parameter.
    public List<String> parameter(String name) {
        return parameters.stream()
                .filter(parameter -> parameter.getKey().equals(name))
                .map(Map.Entry::getValue)
                .toList();
    }

    /// Returns the name of the service in the compose file.
    public String service() {
        return parameter("service").getFirst();
    }

    /// Returns whether another service's build makes the same image from the same inputs.
    public boolean isSameAs(ImageBuild other) {
        return image.equals(other.image) && withoutService().equals(other.withoutService());
    }

    private List<Object> withoutService() {
        return List.of(
                context,
                dockerfile,
                inline,
                extras,
                parameters.stream()
                        .filter(parameter -> !parameter.getKey().equals("service"))
                        .toList());
    }

    /// Returns whether the build context is a URL that the daemon fetches, rather than a local directory.
    public boolean isRemote() {
        return !context.startsWith("/");
    }

    /// Returns the absolute path of the Dockerfile, for a build context on this host.
    public String dockerfilePath() {
        return dockerfile.startsWith("/") ? dockerfile : context + "/" + dockerfile;
    }
}
