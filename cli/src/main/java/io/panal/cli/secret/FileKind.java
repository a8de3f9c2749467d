package io.panal.cli.secret;

/// The differences between secrets and configs.
enum FileKind {
    SECRET("secret", "Secret"),
    CONFIG("config", "Config");

    private final String word;
    private final String title;

    FileKind(String word, String title) {
        this.word = word;
        this.title = title;
    }

    /// The command's name.
    String word() {
        return word;
    }

    /// The name with a capital letter.
    String title() {
        return title;
    }
}
