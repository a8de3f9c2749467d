package io.panal.containers.build;

import io.panal.core.text.Architectures;
import java.util.Map;
import java.util.TreeMap;

/// The platform that images can be built for, which is this host's.
final class BuildPlatform {
    private static final String ARCHITECTURE = Architectures.inGo(System.getProperty("os.arch", ""));
    private static final String OWN = "linux/" + ARCHITECTURE;

    private BuildPlatform() {}

    static String architecture() {
        return ARCHITECTURE;
    }

    /// @param wanted `os/architecture[/variant]`; empty for this host's
    static void check(String wanted) throws BuildException {
        boolean own = wanted.isEmpty()
                || wanted.equals("linux")
                || wanted.equals(ARCHITECTURE)
                || wanted.equals(OWN)
                || wanted.equals(OWN + (ARCHITECTURE.equals("arm64") ? "/v8" : "/v1"));
        if (!own) {
            throw new BuildException("cannot build for platform %s: this host is %s".formatted(wanted, OWN));
        }
    }

    /// The predefined arguments of every Dockerfile.
    ///
    /// Source: the Dockerfile reference, "Automatic platform ARGs in the global scope".
    static Map<String, String> arguments(String target) {
        Map<String, String> arguments = new TreeMap<>();
        for (String side : new String[] {"BUILD", "TARGET"}) {
            arguments.put(side + "PLATFORM", OWN);
            arguments.put(side + "OS", "linux");
            arguments.put(side + "OSVERSION", "");
            arguments.put(side + "ARCH", ARCHITECTURE);
            arguments.put(side + "VARIANT", "");
        }
        arguments.put("TARGETSTAGE", target.isEmpty() ? "default" : target);
        return arguments;
    }
}
