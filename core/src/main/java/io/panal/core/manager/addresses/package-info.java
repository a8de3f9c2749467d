/// Which nodes may hold a moving address, and what they are told. `docs/decisions/addresses.md` says why.
///
/// **Invariant:** nothing here chooses the holder, and only a candidate's orders contain the hook.
@NullMarked
package io.panal.core.manager.addresses;

import org.jspecify.annotations.NullMarked;
