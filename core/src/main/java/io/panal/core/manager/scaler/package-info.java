/// Makes the count of a service follow its load.
///
/// **Invariant:** a count stays within its limits, and goes down only on complete knowledge: this leader has
/// watched the service for long enough, every node reports, and no update is unfinished.
@NullMarked
package io.panal.core.manager.scaler;

import org.jspecify.annotations.NullMarked;
