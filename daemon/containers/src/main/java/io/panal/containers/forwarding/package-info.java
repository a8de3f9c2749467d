/// Forwards containers' log lines to syslog, journald, Graylog (GELF) and Fluentd. Start at [Receivers#of], which
/// creates the [Receiver] for a log driver.
///
/// **Invariant:** a container never waits for a receiver, and the text of a line is not changed.
@NullMarked
package io.panal.containers.forwarding;

import org.jspecify.annotations.NullMarked;
