/// IP addresses and subnets.
///
/// **Invariant:** no name is ever looked up.
@NullMarked
package io.panal.api.address;

import org.jspecify.annotations.NullMarked;
