package io.panal.compose.tree;

/// An error or warning about a position in a file, for the user.
///
/// @param path the path of the value, such as `services.web.ports[0]`; empty for the whole file
/// @param message what is wrong, and what to write instead if that is known
public record Problem(Place place, String path, String message) {
    @Override
    public String toString() {
        return place + ": " + (path.isEmpty() ? "" : path + ": ") + message;
    }
}
