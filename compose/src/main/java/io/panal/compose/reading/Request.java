package io.panal.compose.reading;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The options that select a compose project, as given on the command line.
///
/// @param directory the absolute working directory of the command
/// @param files the files from `-f`, where `-` is stdin; if empty, Compose's default files
/// @param environmentFiles the files from `--env-file`; if empty, `.env` in the directory of the first file
/// @param profiles the profiles from `--profile`; `*` for all
/// @param name the project name, if the user chose a name
/// @param environment the command's environment variables, which override the environment files
/// @param rules the cases in which to follow `docker stack deploy` instead of Compose
public record Request(
        String directory,
        List<String> files,
        List<String> environmentFiles,
        List<String> profiles,
        Optional<String> name,
        SequencedMap<String, String> environment,
        Set<DockerRule> rules) {
    /// Creates a request that follows Compose's behaviour, with no [DockerRule] enabled.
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

    /// Returns a copy with other rules for interpreting compose files. Each rule selects the behaviour of
    /// `docker stack deploy` in one case where Compose differs.
    public Request withRules(Set<DockerRule> newRules) {
        return new Request(directory, files, environmentFiles, profiles, name, environment, newRules);
    }
}
