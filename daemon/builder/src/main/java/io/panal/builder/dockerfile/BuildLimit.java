package io.panal.builder.dockerfile;

/// The fixed limits of a deployer's build, which bound the daemon's own memory and work.
public enum BuildLimit {
    /// The size of the context as an uncompressed archive.
    CONTEXT_BYTES(2L << 30, "bytes in its context: add files to .dockerignore"),
    /// The size of the Dockerfile, or of an ignore file.
    TEXT_BYTES(128 << 10, "bytes in its Dockerfile or .dockerignore: move scripts into files"),
    /// The number of instructions, including the base images' triggers.
    STEPS(300, "instructions: join some of them"),
    /// The length of the paths and patterns of one instruction, or of an ignore file.
    PATTERN_CHARACTERS(4 << 10, "characters in one list of paths or patterns: split or shorten the list"),
    /// The number of mounts, here-documents or unpacked archives of one instruction.
    SOURCES(16, "mounts, here-documents or archives in one instruction: use several instructions"),
    /// The heap that the image store needs for the settings of all steps.
    METADATA_BYTES(4 << 20, "bytes of settings in all steps together: use fewer steps, labels and variables");

    /// The highest allowed amount.
    private final long max;
    /// The unit of the amount and the remedy, for the error message.
    private final String description;

    BuildLimit(long max, String description) {
        this.max = max;
        this.description = description;
    }

    /// Returns the highest allowed amount.
    public long max() {
        return max;
    }

    /// Fails the build if the amount exceeds this limit.
    public void require(long amount) throws BuildException {
        if (amount > max) {
            throw new BuildException("a deployer's build has at most %d %s".formatted(max, description));
        }
    }
}
