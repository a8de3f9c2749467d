package io.panal.cli.secret;

/// Selects whether a shared command implementation acts on secrets or on configs.
enum FileKind {
    SECRET("secret", "Secret"),
    CONFIG("config", "Config");

    private final String word;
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
