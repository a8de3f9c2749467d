package io.panal.program;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a daemon on a host where the kernel supports AppArmor but the AppArmor parser fails.
class UnconfinedTasksTest {
    /// A shell script that simulates a host with a failing AppArmor parser. The script fakes the two files that
    /// indicate AppArmor support, because the real kernel may lack AppArmor.
    private static final String WITH_BROKEN_PARSER = """
            mount -t tmpfs none /sys/module && mount -t tmpfs none /sys/kernel
            mkdir -p /sys/module/apparmor/parameters /sys/kernel/security/apparmor
            echo Y >/sys/module/apparmor/parameters/enabled && : >/sys/kernel/security/apparmor/profiles
            printf '#!/bin/sh\\necho Could not open tunables/global; exit 1\\n' >"$0/apparmor_parser"
            chmod 755 "$0/apparmor_parser"
            PATH=$0:$PATH exec "$@"
            """;

    @Test
    void doctorNamesTheParsersErrorAndTheRemedy(@TempDir Path place) throws Exception {
        List<String> host = List.of("sh", "-ec", WITH_BROKEN_PARSER, place.toString());
        try (var daemon = new DaemonProcess(place, Map.of(), host, List.of())) {
            boolean _ = DaemonProcess.awaitCondition(
                    () -> daemon.runCli(daemon.socket(), "doctor").contains("unconfined"));

            assertThat(daemon.runCli(daemon.socket(), "doctor"))
                    .contains(
                            "containers run unconfined, because apparmor_parser failed: Could not open tunables/global")
                    .contains("repair the package apparmor");
        }
    }
}
