package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests that no log line is lost when tasks are removed, the log receiver is down, or the daemon restarts.
class KeptLogsIT extends OnApplicationSwarm {
    private static final String KILL_DAEMON = "kill -9 $(pgrep -f '^[^ ]*java .*Main daemon')";

    private void create(String name, String options, String script) {
        runOn(
                "one",
                "docker service create -d --name %s --stop-grace-period 0s %s busybox sh -c '%s; sleep 9999'"
                        .formatted(name, options, script));
    }

    private String outputOf(String script) {
        return swarm.place().runInside("one", script).output().strip();
    }

    private void await(String script, String expected) {
        Eventually.awaitEqual(script, expected, () -> outputOf(script));
    }

    @Test
    void logsOfRemovedTasksAndServicesStayReadableForTheStacksUsers() {
        runOn("one", "for s in shop bank; do panal user add $s --view $s | docker context import $s -; done");
        create(
                "web",
                "--replicas 2 --constraint node.hostname==two -l com.docker.stack.namespace=shop -e S={{.Task.Slot}}",
                "seq ${S}000 ${S}999");
        String expectedChecksum = runOn("one", "seq 1000 2999 | md5sum").strip();
        String checksumPipe = " | sed 's/^web.[12].*@two *| //' | sort | md5sum";
        await("docker service logs web" + checksumPipe, expectedChecksum);
        String task =
                swarm.panal("service ps -q --no-trunc web").lines().findFirst().orElseThrow();

        swarm.panal("service scale -d web=0");
        await("docker service ps -q web", "");

        assertThat(outputOf("docker -c shop service logs web" + checksumPipe)).isEqualTo(expectedChecksum);
        assertThat(outputOf("docker service logs --raw --tail 1001 web").lines())
                .hasSize(1001);
        assertThat(outputOf("docker -c shop service logs " + task).lines()).hasSize(1000);
        assertThat(outputOf("docker -c bank service logs " + task)).contains("no such task");

        Eventually.untilAsserted(() -> runOn("two", "ls /var/lib/panal/kept-logs/*/log.zip"));
        swarm.restartEachDaemon();
        await("docker service logs web" + checksumPipe, expectedChecksum);

        swarm.panal("service rm web");
        create("web", "--constraint node.hostname==two -l com.docker.stack.namespace=bank", "echo new");
        await("docker -c bank service logs --raw web", "new");
        assertThat(outputOf("DOCKER_CONTEXT=shop panal service logs --removed web" + checksumPipe))
                .isEqualTo(expectedChecksum);
        assertThat(outputOf("DOCKER_CONTEXT=bank panal service logs --removed web"))
                .contains("no node that responds keeps");

        runOn("three", KILL_DAEMON);
        assertThat(runOn("one", "docker service logs --raw web").strip()).isEqualTo("new");

        swarm.panal("swarm update --log-keep-size 1k");
        Eventually.untilAsserted(
                () -> assertThat(runOn("two", "ls /var/lib/panal/kept-logs")).isBlank());
        swarm.panal("swarm update --log-keep-size 1g --log-keep 30d");
    }

    @Test
    void aServiceScaledToZeroKeepsItsLogs() {
        create(
                "nap",
                "--constraint node.hostname==one -l io.panal.https=nap.test:80 -l io.panal.scale.min=0 -l io.panal.scale.max=1 -l io.panal.scale.idle=2s",
                "seq 3; httpd");
        await("docker service logs --raw nap | xargs", "1 2 3");

        await("docker service ps -q nap", "");

        assertThat(outputOf("docker service logs nap").lines()).hasSize(3);
    }

    @Test
    void aReceiverThatIsDownIsAProblemAndLaterGetsEachLineOnce() {
        String start = "rsyslogd -f /run/r.conf -i /run/r.pid </dev/null >/dev/null 2>&1";
        runOn("one", """
                cat >/run/r.conf <<'END'
                module(load="imtcp") input(type="imtcp" address="127.0.0.1" port="5514")
                module(load="imudp") input(type="imudp" address="127.0.0.1" port="5514")
                template(name="t" type="string" string="%programname%%msg%\\n")
                action(type="omfile" file="/run/r.log" template="t")
                END
                """ + start);
        Map<String, String> protocols = Map.of("stays", "tcp", "goes", "tcp", "udp", "udp");
        protocols.forEach((name, protocol) -> create(
                name,
                "--constraint node.hostname==one --log-driver syslog --log-opt tag=%s --log-opt syslog-address=%s://127.0.0.1:5514"
                        .formatted(name, protocol),
                "seq 10"));
        await("grep -cE '^(stays|goes|udp) ' /run/r.log", "30");

        runOn("one", "p=$(cat /run/r.pid); kill $p; tail --pid $p -f /dev/null");
        runOn(
                "one",
                "for s in stays goes udp; do docker exec $s.1 sh -c 'seq 11 50 >/proc/1/fd/1'; done; docker service rm goes");
        await("docker ps -aqf name=goes", "");
        runOn("one", KILL_DAEMON);
        Eventually.untilAsserted(() -> assertThat(outputOf("panal doctor"))
                .contains(
                        "(syslog tcp://127.0.0.1:5514) takes no lines of stays.1",
                        "(syslog udp://",
                        "Connection refused",
                        "start that receiver"));

        runOn("one", start);

        for (String name : protocols.keySet()) {
            await("sed -n 's/^%s //p' /run/r.log | xargs".formatted(name), outputOf("seq 50 | xargs"));
        }
        Eventually.untilAsserted(() -> assertThat(outputOf("panal doctor")).doesNotContain("log receiver"));
    }
}
