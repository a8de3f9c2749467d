package io.panal.cli.machine;

import java.util.Locale;

/// A shell's syntax for variables and comments.
enum Shell {
    /// The syntax of sh, Bash, zsh and all unrecognized shells.
    POSIX("export ", "=\"", "\"\n", "unset ", "\n", "#"),
    FISH("set -gx ", " \"", "\";\n", "set -e ", ";\n", "#"),
    POWERSHELL("$Env:", " = \"", "\"\n", "Remove-Item Env:\\\\", "\n", "#"),
    /// The syntax of Windows `cmd.exe`.
    CMD("SET ", "=", "\n", "SET ", "=\n", "REM"),
    TCSH("setenv ", " \"", "\";\n", "unsetenv ", ";\n", ":"),
    /// The Emacs Lisp syntax for environment variables.
    EMACS("(setenv \"", "\" \"", "\")\n", "(setenv \"", "\" nil)\n", ";;");

    /// The text before the variable's name in an assignment, such as `export`.
    private final String prefix;
    /// The text between a variable's name and value in an assignment.
    private final String delimiter;
    /// The text after the value in an assignment, including the line break.
    private final String suffix;
    /// The text before the name in the command that unsets a variable.
    private final String unsetPrefix;
    /// The text after the name in the command that unsets a variable.
    private final String unsetSuffix;
    /// The marker that starts a comment line in this shell.
    private final String comment;

    Shell(String prefix, String delimiter, String suffix, String unsetPrefix, String unsetSuffix, String comment) {
        this.prefix = prefix;
        this.delimiter = delimiter;
        this.suffix = suffix;
        this.unsetPrefix = unsetPrefix;
        this.unsetSuffix = unsetSuffix;
        this.comment = comment;
    }

    /// Returns the shell with this name or path, such as `fish` or `/bin/zsh`; by default a POSIX shell.
    static Shell of(String name) {
        return switch (name.substring(name.lastIndexOf('/') + 1).toLowerCase(Locale.ROOT)) {
            case "fish" -> FISH;
            case "powershell", "pwsh" -> POWERSHELL;
            case "cmd" -> CMD;
            case "tcsh", "csh" -> TCSH;
            case "emacs" -> EMACS;
            default -> POSIX;
        };
    }

    /// Returns the shell line that sets an environment variable.
    String set(String name, String value) {
        return prefix + name + delimiter + value + suffix;
    }

    /// Returns the shell line that unsets an environment variable.
    String unset(String name) {
        return unsetPrefix + name + unsetSuffix;
    }

    /// Returns two comment lines that explain how to evaluate the command's output in this shell.
    String hint(String command) {
        var run = switch (this) {
            case POSIX -> "eval $(" + command + ")";
            case FISH -> "eval (" + command + ")";
            case POWERSHELL -> "& " + command + " | Invoke-Expression";
            case CMD -> "\t@FOR /f \"tokens=*\" %i IN ('" + command + "') DO @%i";
            case TCSH -> "eval `" + command + "`";
            case EMACS -> "(with-temp-buffer (shell-command \"" + command + "\" (current-buffer)) (eval-buffer))";
        };
        return comment + " Run this command to configure your shell: \n" + comment + " " + run + "\n";
    }
}
