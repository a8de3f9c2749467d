/// Writes, rotates, reads and follows the log files of containers. Start at [LogFile], which writes, and
/// [LogReader], which reads. [KeptLogs] has those of removed tasks, and [Forwarders] runs the log drivers.
///
/// **Invariant:** a line is in the file before any reader gets it, and a full disk stops no container.
@NullMarked
package io.panal.containers.logs;

import org.jspecify.annotations.NullMarked;
