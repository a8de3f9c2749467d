package io.panal.builder.buildkit;

/// Identifies a cached build context. Contexts with different keys share nothing.
///
/// @param stack the stack that owns the context; empty for a BuildKit client
/// @param user the user who has sent the files; empty for a BuildKit client. A directory may contain private
///     files that no image gets, so not even the users of one stack share a context
/// @param name the client's name for the directory
public record ContextKey(String stack, String user, String name) {}
