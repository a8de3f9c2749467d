/// Implements the client for OCI registries: one blocking call for each request, with authentication, redirects
/// and docker's error messages.
///
/// **Invariant:** every wait has a timeout; a password is sent only to the registry and to the token server that
/// the registry names.
@NullMarked
package io.panal.images.client;

import org.jspecify.annotations.NullMarked;
