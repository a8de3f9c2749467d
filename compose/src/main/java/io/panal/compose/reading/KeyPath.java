package io.panal.compose.reading;

/// The path of a value, such as `services.web.ports[0]`. The text is created only when it is needed.
sealed interface KeyPath {
    record Start() implements KeyPath {
        @Override
        public String toString() {
            return "";
        }
    }

    record Key(KeyPath above, String name) implements KeyPath {
        @Override
        public String toString() {
            return above instanceof Start ? name : above + "." + name;
        }
    }

    record Item(KeyPath above, int number) implements KeyPath {
        @Override
        public String toString() {
            return above + "[" + number + "]";
        }
    }

    static KeyPath of(String... names) {
        KeyPath trail = new Start();
        for (String name : names) {
            trail = trail.at(name);
        }
        return trail;
    }

    default KeyPath at(String name) {
        return new Key(this, name);
    }

    default KeyPath at(int number) {
        return new Item(this, number);
    }
}
