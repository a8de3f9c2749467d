package io.panal.builder.dockerfile;

/// The style in which a builder writes steps into an image's history.
public enum BuildHistory {
    /// Docker's classic builder, which stores the result of each step as an image.
    CLASSIC {
        @Override
        String formatSetting(String text) {
            return "/bin/sh -c #(nop)  " + text;
        }

        @Override
        String formatRun(String words) {
            return words;
        }

        @Override
        String formatCopy(String instruction, String fingerprint) {
            return "/bin/sh -c #(nop) " + fingerprint;
        }

        @Override
        String comment() {
            return "";
        }
    },

    /// The style of BuildKit, which stores step results in the build cache.
    BUILDKIT {
        @Override
        String formatSetting(String text) {
            return text;
        }

        @Override
        String formatRun(String words) {
            return "RUN %s # buildkit".formatted(words);
        }

        @Override
        String formatCopy(String instruction, String fingerprint) {
            return instruction + " # buildkit";
        }

        @Override
        String comment() {
            return BUILDKIT_COMMENT;
        }
    };

    /// The comment that BuildKit writes into each history entry, by which clients recognise images built with
    /// BuildKit.
    public static final String BUILDKIT_COMMENT = "buildkit.dockerfile.v0";

    /// Returns the history text for an instruction that changes no file, or only creates the working directory.
    abstract String formatSetting(String text);

    /// Returns the history text for a `RUN` instruction.
    ///
    /// @param words the command line as passed to the shell
    abstract String formatRun(String words);

    /// Returns the history text for a `COPY` or `ADD` instruction.
    ///
    /// @param instruction the text in the Dockerfile
    /// @param fingerprint the instruction with a hash of the copied files
    abstract String formatCopy(String instruction, String fingerprint);

    /// Returns the text that this builder writes into the comment field of each image history entry
    /// (`docker history`).
    abstract String comment();
}
