/// The operations of the API, and the rules that a request must meet whatever the cluster's state is.
///
/// **Invariant:** a client and a manager get the same result for the same request.
@NullMarked
package io.panal.api.request;

import org.jspecify.annotations.NullMarked;
