package io.panal.containers.lifecycle;

/// A file that a container has added, modified or deleted relative to the image, as listed by `docker diff`.
///
/// @param path the absolute path in the container
public record FileChange(String path, Kind kind) {
    /// The type of a file change: modified, added or deleted.
    public enum Kind {
        MODIFIED(0),
        ADDED(1),
        DELETED(2);

        /// The Engine API's code for this type of file change.
        private final int number;

        Kind(int number) {
            this.number = number;
        }

        /// Returns the numeric code of this type of change in the Engine API.
        public int number() {
            return number;
        }
    }
}
