package io.panal.network.dataplane;

import io.panal.kernel.system.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Saves and loads nftables rulesets with the `nft` command, as an administrator does.
final class Rulesets {
    static final String FLUSH = "flush ruleset\n";

    private static final Pattern PANAL_TABLE = Pattern.compile("(?ms)^table \\w+ panal.*?^}\n");
    private static final Set<String> CHECKED_RULESETS = ConcurrentHashMap.newKeySet();

    private Rulesets() {}

    static String list(NetworkNamespace namespace) {
        return Hosts.run("nsenter", "--net=" + namespace.path(), "nft", "list", "ruleset");
    }

    static void load(NetworkNamespace namespace, String ruleset) throws IOException {
        runWithFile(ruleset, "nsenter --net=" + namespace.path() + " nft -f $0");
    }

    /// Fails unless Panal's tables, as listed by `nft`, can be loaded at boot, when none of Panal's interfaces
    /// exists.
    static void requireLoadable(NetworkNamespace namespace) throws IOException {
        String tables = PANAL_TABLE
                .matcher(list(namespace))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.joining());
        if (CHECKED_RULESETS.add(tables)) {
            runWithFile(tables, "unshare --net nft -f $0");
        }
    }

    /// Writes a ruleset to a temporary file, and runs a shell script.
    ///
    /// @param script the shell script, which gets the file's path as `$0`
    private static void runWithFile(String ruleset, String script) throws IOException {
        Path file = Files.writeString(Files.createTempFile("ruleset", ".nft"), ruleset);
        try {
            Hosts.run("sh", "-c", script, file.toString());
        } finally {
            Files.delete(file);
        }
    }
}
