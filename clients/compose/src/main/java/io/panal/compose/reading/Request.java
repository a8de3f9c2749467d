package io.panal.compose.reading;

import java.util.Collections;
import java.util.List;
import java.util.Map;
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
/// @param projectDirectory the directory from `--project-directory`; if empty, that of the first file
public record Request(
        String directory,
        List<String> files,
        List<String> environmentFiles,
        List<String> profiles,
        Optional<String> name,
        SequencedMap<String, String> environment,
        Set<DockerRule> rules,
        Optional<String> projectDirectory,
        Optional<Variant> variant) {
    /// An environment such as `staging`, or a preview that uses an environment's files.
    ///
    /// @param files the word in the names of the added files, as in `compose.staging.yaml` and `.env.staging`;
    ///     empty for none
    /// @param suffix the end of the project's name, after a hyphen
    public record Variant(String files, String suffix) {
        /// Returns the name of this variant of a project. A name that a file of the variant has set stays.
        public String rename(String project) {
            String base = files.isEmpty() || !project.endsWith("-" + files)
                    ? project
                    : project.substring(0, project.length() - files.length() - 1);
            return base.endsWith("-" + suffix) ? base : base + "-" + suffix;
        }
    }

    /// Returns a copy for an environment or a preview.
    public Request withVariant(Optional<Variant> next) {
        return new Request(
                directory, files, environmentFiles, profiles, name, environment, rules, projectDirectory, next);
    }

    /// Returns a copy in which these variables override the command's environment.
    public Request withVariables(Map<String, String> variables) {
        var all = new TreeMap<>(environment);
        all.putAll(variables);
        return new Request(directory, files, environmentFiles, profiles, name, all, rules, projectDirectory, variant);
    }

    /// Creates a request that follows Compose's behaviour, with no [DockerRule] enabled.
    public Request(
            String directory,
            List<String> files,
            List<String> environmentFiles,
            List<String> profiles,
            Optional<String> name,
            SequencedMap<String, String> environment) {
        this(
                directory,
                files,
                environmentFiles,
                profiles,
                name,
                environment,
                Set.of(),
                Optional.empty(),
                Optional.empty());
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
        return new Request(
                directory, files, environmentFiles, profiles, name, environment, newRules, projectDirectory, variant);
    }

    /// Returns a copy with the directory that gives the project its name, its `.env` and its relative paths.
    public Request withProjectDirectory(Optional<String> path) {
        return new Request(directory, files, environmentFiles, profiles, name, environment, rules, path, variant);
    }
}
