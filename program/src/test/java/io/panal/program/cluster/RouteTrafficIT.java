package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Tests the detection of routes that return errors or hang although the tasks are running, at one request per
/// second spread over three nodes.
class RouteTrafficIT extends OnApplicationSwarm {
    /// The compose file of a web app that hangs while `/hang` exists, and responds with 500 while the file
    /// `/broken` or the environment variable `BROKEN` exists.
    private static final String STACK = """
            x-web: &web
              image: busybox
              init: true
              command:
                - sh
                - -c
                - |
                  mkdir -p /www/cgi-bin; cd /www
                  cat >cgi-bin/index.cgi <<'END'
                  #!/bin/sh
                  [ -e /hang ] && sleep 999
                  [ -e /broken -o -n "$$BROKEN" ] && status='500 Broken'
                  printf 'HTTP/1.0 %s\\r\\n\\r\\n%s' "$${status:-200 OK}" "$${status:-well}"
                  END
                  chmod +x cgi-bin/index.cgi; exec httpd -f
            services:
              broken: {<<: *web, deploy: {labels: {io.panal.https: "broken.test:80"}}}
              hang: {<<: *web, deploy: {labels: {io.panal.https: "hang.test:80"}}}
              good: {<<: *web, deploy: {labels: {io.panal.https: "good.test:80"}}}
              bad: {<<: *web, deploy: {labels: {io.panal.https: "bad.test:80"}}}
            """;

    private void awaitPages() {
        String curl = "curl -sk -m 5 --connect-to ::%s: https://{broken,hang,good,bad}.test"
                .formatted(swarm.place().address("one"));
        Eventually.awaitEqual(
                "the pages",
                "well".repeat(4),
                () -> Commands.run(curl.split(" ")).out().strip());
    }

    private Process startClients() throws IOException {
        String nodes =
                ApplicationSwarm.MACHINES.stream().map(swarm.place()::address).collect(Collectors.joining(" "));
        return new ProcessBuilder("bash", "-c", """
                while :; do for node in %s; do
                    curl -skZ --cacert /dev/null -m 3 --connect-to ::$node: https://{broken,hang,good,bad}.test https://good.test/.env &
                    sleep 1
                done; done &>/dev/null
                """.formatted(nodes)).start();
    }

    private String queryDaemon(String path) {
        return runOn("one", "curl -s --unix-socket /run/docker.sock http://x" + path);
    }

    private String updateState(String service) {
        return swarm.panal("service inspect -f {{.UpdateStatus.State}} " + service);
    }

    @Test
    void errorsAndHangsAreReportedAndFixedAndOnlyTheBadReleaseIsRolledBack() throws IOException {
        deploy(STACK);
        awaitPages();
        Process clients = startClients();
        try {
            runOn("one", "docker exec s_broken.1 touch /broken; docker exec s_hang.1 touch /hang");
            String update =
                    "docker service update -d --label-add io.panal.update.max-5xx=10% --update-failure-action rollback --update-order stop-first ";
            runOn("one", update + "--env-add BROKEN=1 s_bad && " + update + "--env-add NEW=1 s_good");

            String problems = Eventually.awaitMatch(
                    "the problems",
                    () -> queryDaemon("/healthz"),
                    text -> text.contains("good.test") || (text.contains("broken.test") && text.contains("hang.test")));

            assertThat(problems)
                    .containsPattern("critical routes: broken.test .* got a status of 5xx")
                    .containsPattern("critical routes: hang.test .* timed out")
                    .doesNotContain("good.test");
            assertThat(swarm.panal("route ls"))
                    .containsPattern("good.test .* [1-9][0-9]+ +[0-9]+ +[0-9]+ms +ok")
                    .containsPattern("hang.test .* timed out");
            assertThat(queryDaemon("/metrics"))
                    .containsPattern("panal_route_errors_total.route=\"broken.test\".* [1-9]");
            List<String> remedies = Pattern.compile("docker service update --force s_(broken|hang)")
                    .matcher(queryDaemon("/panal/problems"))
                    .results()
                    .map(match -> match.group() + " -d")
                    .toList();
            remedies.forEach(remedy -> runOn("one", remedy));
            Eventually.awaitEqual(
                    "the updates",
                    "completed rollback_completed",
                    () -> updateState("s_good") + " " + updateState("s_bad"));
            awaitPages();
            Eventually.untilAsserted(() -> assertThat(queryDaemon("/healthz")).doesNotContain("routes:"));
        } finally {
            clients.destroy();
        }
    }
}
