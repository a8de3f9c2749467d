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

    /// BuildKit, which stores results in its cache.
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

    /// BuildKit's comment for each step, by which clients recognise its images.
    public static final String BUILDKIT_COMMENT = "buildkit.dockerfile.v0";

    /// The text for an instruction that changes no file, or creates the working directory.
    abstract String formatSetting(String text);

    /// @param words the command as the shell receives it
    abstract String formatRun(String words);

    /// @param instruction its text in the Dockerfile
    /// @param fingerprint the instruction with a hash of its files
    abstract String formatCopy(String instruction, String fingerprint);

    abstract String comment();
}
