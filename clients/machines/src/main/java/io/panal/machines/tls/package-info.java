/// Issues certificates from a machine storage's CA, and sends authenticated requests to a machine's engine.
///
/// **Invariant:** private keys are readable only by the owner, and are never logged.
@NullMarked
package io.panal.machines.tls;

import org.jspecify.annotations.NullMarked;
