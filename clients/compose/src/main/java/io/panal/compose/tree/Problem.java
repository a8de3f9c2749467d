package io.panal.compose.tree;

/// An error or warning for the user about a position in a compose file.
///
/// @param path the path of the value, such as `services.web.ports[0]`; empty for the whole file
/// @param message the description of the mistake, with the remedy if known
public record Problem(Place place, String path, String message) {
    @Override
    public String toString() {
        return place + ": " + (path.isEmpty() ? "" : path + ": ") + message;
    }
}
