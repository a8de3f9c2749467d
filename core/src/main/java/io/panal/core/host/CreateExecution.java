package io.panal.core.host;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonFormat.Feature;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/// `POST /containers/X/exec`.
///
/// @param consoleSize rows and columns of its terminal, unless the request to start it has others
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
