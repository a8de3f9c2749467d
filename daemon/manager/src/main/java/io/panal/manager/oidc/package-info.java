/// Signs accounts of an OpenID Connect provider in to the dashboard, by the code flow with PKCE.
///
/// The browser keeps the secret of an `OidcAttempt` in a cookie while it visits the provider. Any manager can
/// then exchange the code, verify the ID token, and ask the leader for a session.
///
/// **Invariant:** nothing about a sign-in is stored before the provider's signature has been verified.
@NullMarked
package io.panal.manager.oidc;

import org.jspecify.annotations.NullMarked;
