package io.panal.images.transfer;

import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.images.reference.Reference;

/// Describes an image whose download is complete.
///
/// @param name the requested name, with a tag or digest
/// @param target the descriptor that the name refers to in the registry: the manifest, or the index from which the
///     manifest was chosen
/// @param manifest the manifest for the downloaded platform, whose configuration and layers are in the sink
public record PulledImage(Reference name, Descriptor target, Manifest.Image manifest) {}
