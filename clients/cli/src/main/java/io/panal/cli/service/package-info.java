/// Implements `panal service`, which creates, changes and inspects the swarm's services.
///
/// **Invariant:** a command changes a service by reading the whole spec, and sending that spec back with the
/// requested changes.
@NullMarked
package io.panal.cli.service;

import org.jspecify.annotations.NullMarked;
