package io.panal.compose.reading;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// What to read, according to the command line.
///
/// @param directory absolute; the working directory of the command
/// @param files the files from `-f`, where `-` is the standard input; if empty, compose's default files
/// @param environmentFiles the files from `--env-file`; if empty, `.env` in the directory of the first file
/// @param profiles the profiles from `--profile`; `*` for all
/// @param name the name of the project, if the user chose one
/// @param environment the environment of the command; overrides the environment files
/// @param rules where to read as `docker stack deploy` does, instead of as compose does
public record Request(
        String directory,
        List<String> files,
        List<String> environmentFiles,
        List<String> profiles,
        Optional<String> name,
        SequencedMap<String, String> environment,
        Set<DockerRule> rules) {
    /// Creates a request to read as compose does.
    public Request(
            String directory,
            List<String> files,
            List<String> environmentFiles,
            List<String> profiles,
            Optional<String> name,
            SequencedMap<String, String> environment) {
        this(directory, files, environmentFiles, profiles, name, environment, Set.of());
    }

    public Request {
        rules = Collections.unmodifiableSet(new TreeSet<>(rules));
        files = List.copyOf(files);
        environmentFiles = List.copyOf(environmentFiles);
        profiles = List.copyOf(profiles);
        environment = Collections.unmodifiableSequencedMap(new TreeMap<>(environment));
    }

    public Request withRules(Set<DockerRule> newRules) {
        return new Request(directory, files, environmentFiles, profiles, name, environment, newRules);
    }
}
