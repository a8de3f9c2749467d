package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests Panal end to end on a single cluster: a user creates the lab, completes the challenge, and then operates
/// the challenge's stack.
class LabIT extends OnOneLab {
    private static final List<String> MANAGERS =
            List.of("docker-swarm-manager-1", "docker-swarm-manager-2", "docker-swarm-manager-3");
    private static final String FIRST = MANAGERS.getFirst();

    /// Runs the steps of one scenario: each begins with the state that the preceding step has left.
    @Test
    void aLabServesSurvivesAndLeavesNothing() throws IOException {
        theLabServesItsPageOnEveryMachine();
        theChallengesStackIsBuiltDeployedAndReachedByItsRoute();
        theDatabaseMovesWithItsRows();
        aKilledLeaderIsReplacedAndComesBack();
        aRemovedLabLeavesNothing();
    }

    private void theLabServesItsPageOnEveryMachine() {
        assertThat(lab("--cidr", place.cidr()).requireSuccess())
                .contains("every address serves the same page", "The lab is ready");
        assertThat(lab("status").requireSuccess()).contains("docker-swarm-worker-3", " Leader ", "10/10");
    }

    /// Verifies that `panal lab challenge` builds and deploys the stack, and reaches the stack's HTTPS route. The
    /// command also checks the content of the pages.
    private void theChallengesStackIsBuiltDeployedAndReachedByItsRoute() {
        assertThat(lab("challenge").requireSuccess())
                .contains("¡Hola, mundo!", "Reach the frontend at https://greetings.test", "The challenge is done");
        // Each backend that the next steps restart costs seconds.
        place.docker(FIRST, "service", "scale", "-d", "challenge_backend=1").requireSuccess();
    }

    /// Verifies that `panal volume move` moves the database together with the data. The test inserts an extra row,
    /// because an empty database would be seeded with the default greetings again.
    private void theDatabaseMovesWithItsRows() {
        String insert = "INSERT INTO greeting VALUES ('it', 'Ciao, mondo')";
        place.docker(FIRST, "exec", "challenge_database.1", "psql", "-U", "greetings", "-c", insert)
                .requireSuccess();
        String source = place.panal(
                        FIRST,
                        "service",
                        "ps",
                        "-f",
                        "desired-state=running",
                        "--format",
                        "{{.Node}}",
                        "challenge_database")
                .requireSuccess();
        String target = managerOtherThan(source);

        place.panal(FIRST, "volume", "move", "challenge_data", target).requireSuccess();

        awaitInsertedGreeting(target);
        assertThat(place.docker(target, "ps", "-q", "-f", "name=challenge_database")
                        .requireSuccess())
                .isNotEmpty();
        assertThat(place.docker(source, "ps", "-q", "-f", "name=challenge_database")
                        .requireSuccess())
                .isEmpty();
    }

    private void aKilledLeaderIsReplacedAndComesBack() {
        String leader = nodes(FIRST).replaceFirst("(?s).*?(\\S+) Ready Leader.*", "$1");
        String other = managerOtherThan(leader);

        place.machine("kill", leader).requireSuccess();

        Eventually.untilAsserted(
                () -> assertThat(nodes(other)).contains(" Leader").doesNotContain(leader + " Ready Leader"));
        place.docker(other, "service", "scale", "-d", "nginx_server=2").requireSuccess();
        place.machine("start", leader).requireSuccess();
        Eventually.untilAsserted(() -> assertThat(nodes(leader)).doesNotContain("Down", "Unknown", "Unreachable"));
        awaitReplicas(leader, "nginx_server", "2/2");
        awaitInsertedGreeting(leader);
    }

    private void aRemovedLabLeavesNothing() throws IOException {
        assertThat(lab("rm").requireSuccess()).contains("6 machines removed");
        assertNoLeftovers();
    }

    private static String managerOtherThan(String machine) {
        return machine.equals(FIRST) ? MANAGERS.getLast() : FIRST;
    }

    private String nodes(String manager) {
        return place.panal(manager, "node", "ls", "--format", "{{.Hostname}} {{.Status}} {{.ManagerStatus}}")
                .requireSuccess();
    }

    /// Waits until the machine serves the Italian greeting that the test inserted. The request passes the
    /// machine's proxy, a frontend, a backend and the database.
    private void awaitInsertedGreeting(String machine) {
        String root = place.panal(machine, "route", "ca").requireSuccess();
        String curl =
                "echo \"$0\" | curl -sS -m 5 --cacert /dev/stdin --connect-to ::$1: https://greetings.test/api/greetings/it";
        Eventually.untilAsserted(() -> assertThat(Commands.run("sh", "-c", curl, root, place.address(machine))
                        .requireSuccess())
                .contains("Ciao, mondo"));
    }
}
