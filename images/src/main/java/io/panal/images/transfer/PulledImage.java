package io.panal.images.transfer;

import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.images.reference.Reference;

/// A completely downloaded image.
///
/// @param name the requested name with tag or digest
/// @param target the name's target in the registry: the manifest, or the index from which it was chosen
/// @param manifest the manifest for the downloaded platform; its configuration and layers are in the sink
public record PulledImage(Reference name, Descriptor target, Manifest.Image manifest) {}
