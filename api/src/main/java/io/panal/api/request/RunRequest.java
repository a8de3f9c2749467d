package io.panal.api.request;

import java.util.List;

/// The body of `POST /panal/services/{id}/run`: what a one-off container does differently from the service's
/// tasks. Empty values keep the service's settings.
///
/// @param args the command, which follows the entry point
/// @param env further variables, as `NAME=VALUE`
/// @param entrypoint a replacement of the entry point; the empty word removes it
public record RunRequest(
        List<String> args,
        List<String> entrypoint,
        List<String> env,
        String user,
        String dir,
        boolean terminal,
        boolean input,
        boolean detached) {
    public RunRequest {
        args = List.copyOf(args);
        entrypoint = List.copyOf(entrypoint);
        env = List.copyOf(env);
    }
}
