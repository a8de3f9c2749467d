package io.panal.api.host;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;

/// The body of `POST /exec/X/start`, which starts a previously created exec command.
///
/// @param tty whether the client reads the output as a raw terminal stream; whether the command has a terminal was
///     decided at creation
/// @param detachKeys the key sequence that detaches the client; empty to keep the sequence from the creation
/// @param consoleSize the terminal's rows and columns
@GoName("container.ExecStartOptions")
public record StartExecution(
        boolean detach, @JsonProperty("Tty") boolean tty, Optional<String> detachKeys, List<Integer> consoleSize) {}
