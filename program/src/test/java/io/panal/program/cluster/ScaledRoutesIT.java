package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the responses that a route's clients get while the service scales down, sleeps (scales to zero), stops,
/// or changes host name.
class ScaledRoutesIT extends OnApplicationSwarm {
    /// A compose fragment for a web server that exits immediately on SIGTERM. `/` returns the host name, and
    /// `/cgi-bin/stream` sends 30 lines over 30 seconds.
    private static final String WEB = """
            x-web: &web
              image: busybox
              init: true
              command:
                - sh
                - -c
                - |
                  mkdir -p /www/cgi-bin; cd /www; hostname >index.html
                  printf '#!/bin/sh\\necho Content-Type: text/plain; echo; hostname; for n in $$(seq 30); do echo line; sleep 1; done' >cgi-bin/stream
                  chmod +x cgi-bin/stream; exec httpd -f
            x-sleepy: &sleepy {io.panal.https: "a.test:80", io.panal.scale.min: 0, io.panal.scale.max: 1, io.panal.scale.idle: 2s}
            """;

    private String curl() {
        return "curl -skN -m 100 --connect-to ::%s: ".formatted(swarm.place().address("one"));
    }

    private String get(String host) {
        return Commands.run("sh", "-c", curl() + "https://" + host).out().strip();
    }

    private void awaitNoTask() {
        Eventually.awaitEqual("its tasks", "", () -> swarm.panal("service ps -q s_web"));
    }

    @Test
    void aSurplusTaskFinishesItsStreamWithinItsGracePeriod() throws IOException {
        deploy(
                WEB
                        + "services: {web: {<<: *web, hostname: 'w{{.Task.Slot}}', stop_grace_period: 3m, deploy: {replicas: 2, labels: {io.panal.https: 'a.test:80'}}}}");
        Eventually.untilAsserted(
                () -> assertThat(List.of(get("a.test"), get("a.test"))).contains("w1", "w2"));
        var client = new ProcessBuilder("sh", "-c", curl() + "https://a.test/cgi-bin/stream");
        List<Process> streams = List.of(client.start(), client.start());
        assertThat(streams).map(stream -> stream.inputReader().readLine()).contains("w1", "w2");

        swarm.panal("service scale -d s_web=1");

        assertThat(streams)
                .allSatisfy(stream -> assertThat(stream.inputReader().lines()).hasSize(30));
        runOn("one", "timeout 60 sh -c 'until [ $(docker service ps -q s_web | wc -l) = 1 ]; do sleep 1; done'");
    }

    @Test
    void wakingSkipsThePreStartHookAndScalingToZeroStopsUntilTheNextScale() throws IOException {
        deploy(WEB + """
                services:
                  web:
                    <<: *web
                    hostname: awake
                    volumes: ["/srv/migrations:/out"]
                    pre_start: [{command: [sh, -c, "echo ran >>/out/log"]}]
                    deploy: {labels: *sleepy, placement: {constraints: [node.hostname==one]}}
                """);
        Eventually.awaitEqual("the page", "awake", () -> get("a.test"));
        awaitNoTask();
        runOn("one", "docker service update -d s_web");
        assertThat(get("a.test")).isEqualTo("awake");

        for (String client : List.of("docker", "panal")) {
            runOn("one", client + " service scale s_web=0");
            awaitNoTask();
            assertThat(get("a.test")).contains("not available right now");
            assertThat(swarm.panal("service why s_web")).contains("It is stopped");
            runOn("one", client + " service scale -d s_web=1");
            Eventually.awaitEqual("the page", "awake", () -> get("a.test"));
            awaitNoTask();
        }
        assertThat(runOn("one", "cat /srv/migrations/log")).isEqualTo("ran");
    }

    @Test
    void aServiceSleepsAndWakesWithTheFilesOfItsAnonymousVolume() throws IOException {
        deploy(WEB.replace("hostname >index.html", "echo start >>index.html")
                + "services: {web: {<<: *web, volumes: [/www], deploy: {labels: *sleepy}}}");
        awaitNoTask();

        Eventually.awaitEqual("the page", "start\nstart", () -> get("a.test"));
    }

    @Test
    void filesThatASleepWouldDeleteKeepAServiceAwakeAndSayWhy() throws IOException {
        deploy(
                WEB
                        + "services: {web: {<<: *web, volumes: [/www], deploy: {labels: {<<: *sleepy, io.panal.anonymous-volumes.keep: 'false'}}}}");

        Eventually.untilAsserted(() -> assertThat(
                        swarm.place().panal("one", "service", "why", "s_web").output())
                .contains("sleep would delete the files of its anonymous volume"));

        runOn("one", "docker exec -w / s_web.1 sh -c 'sleep 8; rm -r /www/*'");
        awaitNoTask();
    }

    @Test
    void aServiceOnWhichAnotherDependsMayNotSleep() {
        assertThatThrownBy(
                        () -> deploy(
                                WEB
                                        + "services: {web: {<<: *web, deploy: {labels: *sleepy}}, caller: {<<: *idle, depends_on: [web]}}"))
                .hasMessageContaining("a call by its name cannot wake it");
    }

    @Test
    void twoServicesExchangeTheirNamesAndKeepTheirTasks() throws IOException {
        String file = """
                services:
                  blue: {<<: *web, hostname: blue, deploy: {labels: {io.panal.https: "%s.test:80"}}}
                  green: {<<: *web, hostname: green, deploy: {labels: {io.panal.https: "%s.test:80"}}}
                """;
        deploy(WEB + file.formatted("live", "next"));
        Eventually.awaitEqual("the pages", "bluegreen", () -> get("live.test") + get("next.test"));

        deploy(WEB + file.formatted("next", "live"));

        Eventually.awaitEqual("the pages", "greenblue", () -> get("live.test") + get("next.test"));
        assertThat(swarm.panal("service ps -q s_blue s_green").lines()).hasSize(2);
        swarm.panal("service rollback -d s_blue");
        assertThat(swarm.panal("route ls")).contains("live.test", "next.test");
        assertThatThrownBy(() -> deploy(WEB + file.formatted("live", "live"))).hasMessageContaining("live.test");
        assertThat(get("live.test") + get("next.test")).isEqualTo("greenblue");
    }
}
