package io.panal.containers.store;

/// The descriptor of an image's manifest for a single platform. The manifest lists the layers.
public record ImageManifest(String mediaType, String digest, long sizeBytes) {}
