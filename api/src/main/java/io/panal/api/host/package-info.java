/// Models the Docker Engine API requests for a single host: containers, execs, volumes and networks. Start at
/// [CreateContainer].
///
/// A field is supported if the record has a matching component. Annotations on the record list all other fields,
/// with the reason.
///
/// **Invariant:** this package has only records, and every component is read by some code.
@NullMarked
package io.panal.api.host;

import org.jspecify.annotations.NullMarked;
