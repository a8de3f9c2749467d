/// Implements `panal alert`, which manages the webhooks that receive alerts.
///
/// **Invariant:** a receiver's URL is never printed.
@NullMarked
package io.panal.cli.alert;

import org.jspecify.annotations.NullMarked;
