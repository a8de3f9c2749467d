package io.panal.compose.reading;

/// The path of a value in a compose file, such as `services.web.ports[0]`, for error messages. The string is built
/// lazily.
sealed interface KeyPath {
    /// The empty path, which denotes the root of the file.
    record Start() implements KeyPath {
        @Override
        public String toString() {
            return "";
        }
    }

    /// A path that ends in a mapping key.
    ///
    /// @param above the parent path
    record Key(KeyPath above, String name) implements KeyPath {
        @Override
        public String toString() {
            return above instanceof Start ? name : above + "." + name;
        }
    }

    /// A path that ends in a list index.
    ///
    /// @param above the path of the list
    /// @param number the index, from 0
    record Item(KeyPath above, int number) implements KeyPath {
        @Override
        public String toString() {
            return above + "[" + number + "]";
        }
    }

    /// Returns the path of nested keys, starting at the root of the file.
    static KeyPath of(String... names) {
        KeyPath trail = new Start();
        for (String name : names) {
            trail = trail.at(name);
        }
        return trail;
    }

    /// Returns this path extended by a mapping key.
    default KeyPath at(String name) {
        return new Key(this, name);
    }

    /// Returns this path extended by a zero-based list index.
    default KeyPath at(int number) {
        return new Item(this, number);
    }
}
