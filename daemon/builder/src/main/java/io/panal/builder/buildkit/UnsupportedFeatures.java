package io.panal.builder.buildkit;

import io.panal.builder.dockerfile.BuildException;

/// Creates the errors for features that only the real BuildKit has, with instructions to start BuildKit in a
/// container on this engine.
final class UnsupportedFeatures {
    private UnsupportedFeatures() {}

    /// Returns the error that Panal's builder does not support a feature.
    ///
    /// @param feature the feature's name, as the subject of the message
    static BuildException requiresBuildkit(String feature) {
        return new BuildException("""
                %s is not supported by Panal's builder. Start BuildKit in a container, and build with --builder buildkit and --push or --load:
                docker buildx create --name buildkit --driver docker-container --bootstrap""".formatted(feature));
    }
}
