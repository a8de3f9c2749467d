package io.panal.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which daemon socket the command line uses by default.
class DefaultHostTest {
    @ParameterizedTest
    @CsvSource({
        "/usr/lib/systemd/system/panal.service, unix:///run/panal/docker.sock",
        "/var/lib/panal, unix:///run/panal/docker.sock",
        "/run/panal/docker.sock, unix:///run/panal/docker.sock",
        "/usr/local/bin/panal, unix:///var/run/docker.sock"
    })
    void dockerIsTheDefaultOnlyWherePanalsDaemonIsNotInstalled(String path, String expected) {
        assertThat(Session.defaultHost(List.of("/var/run/docker.sock", path)::contains))
                .isEqualTo(expected);
    }
}
