package io.panal.cli.secret;

/// Selects whether a shared command implementation acts on secrets or on configs.
enum FileKind {
    /// Makes a command act on swarm secrets.
    SECRET("secret", "Secret"),
    /// Makes a command act on swarm configs.
    CONFIG("config", "Config");

    /// The command's name: `secret` or `config`.
    private final String word;
    /// The capitalized name for help texts: `Secret` or `Config`.
    private final String title;

    FileKind(String word, String title) {
        this.word = word;
        this.title = title;
    }

    /// Returns the command's name: `secret` or `config`.
    String word() {
        return word;
    }

    /// Returns the capitalized name for help texts: `Secret` or `Config`.
    String title() {
        return title;
    }
}
