package io.panal.compose.stack;

import io.panal.compose.tree.Place;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// An image that a deployment builds before changing the stack.
///
/// @param image the image's name with a tag, as in the service specs
/// @param context the absolute path of a directory, or the URL of a repository or archive
/// @param dockerfile the Dockerfile's path, absolute or relative to the context
/// @param inline the text that replaces the Dockerfile
/// @param parameters the query parameters of `POST /build`, except the parameters for the context
/// @param place the position of the key `build` in the compose file
public record ImageBuild(
        String image,
        String context,
        String dockerfile,
        Optional<String> inline,
        List<Map.Entry<String, String>> parameters,
        Place place) {
    public ImageBuild {
        parameters = List.copyOf(parameters);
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
