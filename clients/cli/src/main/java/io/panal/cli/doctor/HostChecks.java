package io.panal.cli.doctor;

import io.panal.kernel.system.RuntimeRelease;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Checks a host's clock, disk and programs.
final class HostChecks {
    /// The percentage of free space or inodes below which a disk is reported, because the next image may fill the
    /// disk.
    private static final int FREE_PERCENT_MIN = 5;

    /// Maps each required host program to the Debian package that provides the program.
    private static final Map<String, String> PACKAGES_BY_PROGRAM = new TreeMap<>(
            Map.of("containerd", "containerd", "runc", "runc", "nft", "nftables", "ip", "iproute2", "rsync", "rsync"));

    private HostChecks() {}

    /// Reports a clock that is not synchronised by NTP. Certificate validity and the comparison of logs across
    /// nodes depend on the correct time.
    static List<Finding> checkClock(InspectedHost host) {
        InspectedHost.Outcome outcome = host.run("timedatectl", "show", "--property=NTPSynchronized", "--value");
        return outcome.out().strip().equals("no")
                ? List.of(new Finding("the clock is not synchronised", "timedatectl set-ntp true"))
                : List.of();
    }

    /// Reports a disk that rejects writes, or is nearly out of space or inodes.
    ///
    /// @param data the daemon's data root
    static List<Finding> checkDisk(InspectedHost host, String data) {
        String place = host.has(data) ? data : "/";
        List<Finding> findings = new ArrayList<>();
        String clean = "run docker system prune, or use a larger disk for " + data;
        // The mount table lists a failed ext4 as writable, but an fsync shows it.
        String error = host.run("sh", "-c", "LC_ALL=C timeout 2 sync \"$0\" 2>&1", data)
                .out();
        if (error.contains("Read-only file system") || error.contains("Input/output error")) {
            findings.add(new Finding(
                    "the disk of %s takes no writes, so the daemon cannot start".formatted(data),
                    "dmesg says why; repair the file system"));
        }
        int room = parseUsedPercent(host.run("df", "-P", place));
        if (room > 100 - FREE_PERCENT_MIN) {
            findings.add(new Finding("the disk of %s is %d %% full".formatted(data, room), clean));
        }
        int files = parseUsedPercent(host.run("df", "-P", "-i", place));
        if (files > 100 - FREE_PERCENT_MIN) {
            findings.add(new Finding(
                    "%d %% of the inodes of %s are in use: soon no file can be created, although there is free space"
                            .formatted(files, data),
                    clean));
        }
        return findings;
    }

    /// Parses the used percentage from the output of `df -P`: the fifth field of the second line, as defined by
    /// POSIX.
    ///
    /// @return 0 for file systems that report no percentage
    private static int parseUsedPercent(InspectedHost.Outcome response) {
        List<String> lines = response.out().lines().toList();
        String[] words = lines.size() < 2 ? new String[0] : lines.get(1).strip().split("\\s+", -1);
        return words.length > 4 && words[4].matches("[0-9]+%")
                ? Integer.parseInt(words[4].substring(0, words[4].length() - 1))
                : 0;
    }

    /// Reports missing required programs, such as containerd and nft, and a vulnerable runc.
    static List<Finding> checkPrograms(InspectedHost host) {
        List<Finding> findings = new ArrayList<>();
        PACKAGES_BY_PROGRAM.forEach((program, debian) -> {
            if (host.run(program, "--version").isMissing()
                    && host.run("/usr/sbin/" + program, "--version").isMissing()) {
                findings.add(new Finding("the program %s is missing".formatted(program), "apt-get install " + debian));
            }
        });
        findings.addAll(checkRuntime(host, "runc"));
        return findings;
    }

    /// Reports the advisories of runc or crun. A distribution's fixes count only if its changelog names them.
    static List<Finding> checkRuntime(InspectedHost host, String program) {
        Optional<RuntimeRelease> release =
                RuntimeRelease.parse(host.run(program, "--version").out()
                        + host.run("/usr/sbin/" + program, "--version").out());
        List<String> unfixed = release.map(found -> found.listUnfixed(
                        host.run("zcat", found.changelogPath()).out()))
                .orElse(List.of());
        return unfixed.isEmpty()
                ? List.of()
                : List.of(
                        new Finding(
                                "%s %s may let a hostile image or container change this host or its files (%s), unless your distribution has added the fixes without naming them"
                                        .formatted(
                                                program, release.orElseThrow().version(), String.join(", ", unfixed)),
                                "install runc 1.2.8, 1.3.3, 1.4.0 or a later one of these series: from your distribution, or as /usr/local/sbin/runc from runc's releases; or install crun 1.32 or later; then restart the daemon; until then, run only images that you trust"));
    }
}
