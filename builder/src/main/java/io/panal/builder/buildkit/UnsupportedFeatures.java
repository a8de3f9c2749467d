package io.panal.builder.buildkit;

import io.panal.builder.dockerfile.BuildException;

/// Refuses what only BuildKit itself can do, and says how to start it in a container on this engine.
final class UnsupportedFeatures {
    private UnsupportedFeatures() {}

    /// @param feature the subject of the sentence
    static BuildException requiresBuildkit(String feature) {
        return new BuildException("""
                %s is not supported by Panal's builder. Start BuildKit in a container, and build with --builder buildkit and --push or --load:
                docker buildx create --name buildkit --driver docker-container --bootstrap""".formatted(feature));
    }
}
