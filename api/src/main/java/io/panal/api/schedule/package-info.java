/// Calculates when a scheduled job runs next. Start at [Cron#next].
///
/// **Invariant:** this package only calculates times; `manager/orchestrator` decides whether a job runs.
@NullMarked
package io.panal.api.schedule;

import org.jspecify.annotations.NullMarked;
