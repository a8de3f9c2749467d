/// Writes, rotates, reads and follows the log files of containers. Start at [LogFile] for writing and [LogReader]
/// for reading. [KeptLogs] retains the logs of removed tasks, and [Forwarders] runs the log drivers.
///
/// **Invariant:** a line is written to the file before reaching any reader, and a full disk stops no container.
@NullMarked
package io.panal.containers.logs;

import org.jspecify.annotations.NullMarked;
