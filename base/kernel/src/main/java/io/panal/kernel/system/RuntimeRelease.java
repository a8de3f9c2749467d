package io.panal.kernel.system;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The version of runc or crun on a host, and the advisories that reach Panal's containers through it.
/// `design/containers.md#the-runtime` says which were left out.
///
/// @param program `runc` or `crun`
/// @param version as the program prints it, with a distribution's suffix
public record RuntimeRelease(String program, String version) {
    private static final Pattern PRINTED = Pattern.compile("(runc|crun) version (([0-9]+(?:\\.[0-9]+)+)\\S*)");

    /// A published fault of one runtime.
    ///
    /// @param affected a regular expression for the start of each version that lacks the fix
    private record Advisory(String id, String program, String affected) {}

    private static final String RUNC_BEFORE_NOVEMBER_2025 =
            "0|1\\.[01]|1\\.2\\.[0-7]|1\\.3\\.[0-2]|1\\.4\\.0[-~]rc\\.?[12]";

    private static final List<Advisory> ADVISORIES = List.of(
            new Advisory("CVE-2025-31133", "runc", RUNC_BEFORE_NOVEMBER_2025),
            new Advisory("CVE-2025-52565", "runc", RUNC_BEFORE_NOVEMBER_2025),
            new Advisory("CVE-2025-52881", "runc", RUNC_BEFORE_NOVEMBER_2025),
            new Advisory("CVE-2026-47766", "crun", "0|1\\.(1?[0-9]|2[0-7])"),
            new Advisory("CVE-2026-88264", "crun", "0|1\\.[12]?[0-9]"),
            new Advisory("CVE-2026-88265", "crun", "0|1\\.[12]?[0-9]"),
            new Advisory("CVE-2026-115521", "crun", "0|1\\.([12]?[0-9]|30)"),
            new Advisory("CVE-2026-133553", "crun", "0|1\\.([12]?[0-9]|3[01])"));

    /// Reads the output of `--version`.
    public static Optional<RuntimeRelease> parse(String printed) {
        Matcher found = PRINTED.matcher(printed);
        return found.find() ? Optional.of(new RuntimeRelease(found.group(1), found.group(2))) : Optional.empty();
    }

    /// Returns the gzipped changelog of the program's Debian package.
    public String changelogPath() {
        return "/usr/share/doc/%s/changelog.Debian.gz".formatted(program);
    }

    /// Returns the advisories that neither this version nor the distribution has fixed.
    ///
    /// @param changelog the text of [#changelogPath], which counts only if it is of this version
    public List<String> listUnfixed(String changelog) {
        String upstream = version.replaceFirst("[^0-9.].*", "");
        boolean isOfThisVersion = Pattern.compile("\\S+ \\((\\d+:)?" + Pattern.quote(upstream) + "[^0-9.]")
                .matcher(changelog)
                .lookingAt();
        return ADVISORIES.stream()
                .filter(advisory -> advisory.program.equals(program) && beginsWith(advisory.affected))
                .map(Advisory::id)
                .filter(id -> !isOfThisVersion || !changelog.contains(id))
                .toList();
    }

    /// Returns whether the version begins with whole numbers that match a regular expression.
    public boolean beginsWith(String numbers) {
        return version.matches("(" + numbers + ")(\\D.*)?");
    }
}
