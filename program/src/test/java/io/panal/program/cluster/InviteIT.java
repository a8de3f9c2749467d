package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests `panal swarm invite`, whose single command line installs the manager's package on a host and joins the
/// host to the swarm.
///
/// The machines already run daemons, so the package is a small stub with the repackaging script.
class InviteIT {
    static final String PACKAGE = """
            set -e
            mkdir -p /tmp/own/DEBIAN /tmp/own/usr/lib/panal/delivered/etc/default /tmp/own/etc/default
            cd /tmp/own
            cat >usr/lib/panal/pack <<'PACK'
            %s
            PACK
            chmod 755 usr/lib/panal/pack
            echo delivered | tee etc/default/panal >usr/lib/panal/delivered/etc/default/panal
            touch -d 2001-02-03 usr/lib/panal/old
            echo /etc/default/panal >DEBIAN/conffiles
            printf '#!/bin/sh\\necho configured >/root/configured\\n' >DEBIAN/postinst
            chmod 755 DEBIAN/postinst
            cat >DEBIAN/control <<CONTROL
            Package: panal
            Version: 99:1.0+test
            Architecture: $(dpkg --print-architecture)
            Maintainer: Nobody <nobody@example.com>
            Description: stands for Panal
             in a test
            CONTROL
            dpkg-deb --root-owner-group --build . /tmp/own.deb
            dpkg -i /tmp/own.deb
            echo changed >/etc/default/panal
            """;

    private final MachineFixture place = MachineFixture.make();

    @BeforeEach
    void setUp() throws IOException {
        place.create("first", "fresh");
        Path packer = Path.of("..", "setup", "package", "pack");
        place.runInside("first", PACKAGE.formatted(Files.readString(packer))).requireSuccess();
        place.docker("first", "swarm", "init").requireSuccess();
    }

    @AfterEach
    void tearDown() {
        place.close();
    }

    @Test
    void oneIdempotentCommandInstallsThePackageAndJoinsTheHost() {
        ProcessResult invited = place.panal("first", "swarm", "invite");
        String line = invited.requireSuccess();
        assertThat(line.lines()).hasSize(1);
        // Not every test host has sudo, and root does not need sudo.
        String asRoot = line.replace("| $(command -v sudo) sh", "| sh");

        ProcessResult joined = place.runInside("fresh", asRoot);

        assertThat(joined.err()).contains("This node joined a swarm as a worker.", "panal: this host is node fresh");
        assertThat(joined.status()).isZero();
        assertThat(place.runInside("fresh", "cat /root/configured /etc/default/panal")
                        .requireSuccess()
                        .lines())
                .as("the package's script was run, and its settings are those that were delivered")
                .containsExactly("configured", "delivered");
        assertThat(place.runInside("fresh", "date -r /usr/lib/panal/old +%F").requireSuccess())
                .isEqualTo("2001-02-03");
        assertThat(place.docker("first", "node", "ls", "--format", "{{.Hostname}} {{.Status}}")
                        .requireSuccess()
                        .lines()
                        .map(String::strip))
                .containsExactlyInAnyOrder("first Ready", "fresh Ready");

        ProcessResult again = place.runInside("fresh", asRoot);
        assertThat(again.err())
                .contains("version 99:1.0+test is installed here", "this host is in the swarm already")
                .doesNotContain("fetching");
        assertThat(again.status()).isZero();

        String secret = line.replaceFirst("^.*/join[?]([^']*)'.*$", "$1");
        assertThat(secret).hasSize(43);
        assertThat(place.runInside("first", "cat /var/log/panal.log").requireSuccess())
                .contains("host used an invitation")
                .doesNotContain(secret, "SWMTKN");

        String script = line.replace("| $(command -v sudo) sh", "");
        assertThat(place.runInside("fresh", script).out()).contains("SWMTKN");
        place.docker("first", "swarm", "join-token", "--rotate", "worker").requireSuccess();
        assertThat(place.runInside("fresh", script).out()).doesNotContain("SWMTKN");
        assertThat(place.runInside("fresh", asRoot).status()).isOne();

        String next = place.panal("first", "swarm", "invite").requireSuccess().replace("| $(command -v sudo) sh", "");
        assertThat(place.runInside("fresh", next).out()).contains("SWMTKN");
        place.docker("first", "swarm", "leave", "--force").requireSuccess();
        place.docker("first", "swarm", "init").requireSuccess();
        assertThat(place.runInside("fresh", next).out()).doesNotContain("SWMTKN");
    }

    @Test
    void aNodeThatCannotInviteReportsTheReason() {
        assertThat(place.panal("fresh", "swarm", "invite").err()).contains("This node is not a swarm manager");
        place.docker("fresh", "swarm", "init").requireSuccess();
        assertThat(place.panal("fresh", "swarm", "invite").err()).contains("./panal package");
        place.docker("fresh", "swarm", "leave", "--force").requireSuccess();
        place.docker("first", "swarm", "leave", "--force").requireSuccess();
        assertThat(place.panal("first", "swarm", "invite").err()).contains("This node is not a swarm manager");
    }
}
