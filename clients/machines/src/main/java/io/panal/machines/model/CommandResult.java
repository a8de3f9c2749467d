package io.panal.machines.model;

/// The exit status and captured output of a finished process.
///
/// @param status the exit status, or 128 plus the signal number if a signal ended the process
/// @param output the content of stdout
/// @param errors the content of stderr
public record CommandResult(int status, String output, String errors) {}
