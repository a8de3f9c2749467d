package io.panal.compose.stack;

import io.panal.compose.tree.Place;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// An image that a deployment builds before it changes the stack.
///
/// @param image its name with a tag, as the services have it
/// @param context the absolute path of a directory, or the address of a repository or archive
/// @param dockerfile its path, absolute or from the context
/// @param inline the text that takes the place of that file
/// @param parameters the parameters of `POST /build`, without those for the context
/// @param place the key `build` in the file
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

    /// Whether the daemon fetches the context itself.
    public boolean isRemote() {
        return !context.startsWith("/");
    }

    /// The Dockerfile of a context on this host.
    public String dockerfilePath() {
        return dockerfile.startsWith("/") ? dockerfile : context + "/" + dockerfile;
    }
}
