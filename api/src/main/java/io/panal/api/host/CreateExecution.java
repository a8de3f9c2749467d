package io.panal.api.host;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonFormat.Feature;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/// The body of `POST /containers/X/exec`, which prepares a command for `docker exec`.
///
/// @param consoleSize the terminal's rows and columns, unless the start request overrides the size
@GoName("container.ExecOptions")
@Ignored(
        fields = {"AttachStdout", "AttachStderr", "Detach"},
        because = "the client chooses the outputs when it starts the command")
@Ignored(fields = "Container", because = "clients for Python repeat the path in the body")
public record CreateExecution(
        @JsonFormat(with = Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
        List<String> cmd,

        List<String> env,
        String user,
        String workingDir,
        @JsonProperty("Tty") boolean tty,
        boolean attachStdin,
        boolean privileged,
        String detachKeys,
        List<Integer> consoleSize) {}
