/// Provides the HTTP code that the dashboard and the playground share: authentication, static files and JSON.
///
/// **Invariant:** this package depends on neither machines nor clusters.
@NullMarked
package io.panal.web.http;

import org.jspecify.annotations.NullMarked;
