package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Service;
import io.panal.api.model.Volume;
import io.panal.client.stack.EditedComposeFile;
import io.panal.client.stack.StackEditing;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.mounts.DataLocation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that Panal's commands refuse a change after which a service would not find its data.
class LeftDataTest {
    /// The top-level volumes of all files. `again` is `data` under another key, and `share` and `same` are one
    /// share.
    private static final String VOLUMES = """
            volumes:
              data: {}
              other: {}
              again: {name: shop_data}
              named: {name: elsewhere}
              cache: {labels: {io.panal.volume.pin: "false"}}
              slots: {name: "shop_db-{{.Task.Slot}}"}
              shards: {name: "shop_shard-{{.Task.Slot}}"}
              share: {driver_opts: {type: nfs, o: addr=10.0.0.9, device: ":/a"}}
              same: {driver_opts: {type: nfs, o: "addr=10.0.0.9,soft", device: ":/a"}}
              bound: {driver_opts: {type: none, o: bind, device: /srv/db}}
            """;

    private final SimulatedSwarm swarm = SimulatedSwarm.of(new World(1), 1, 2);
    private final StackClient client = new StackClient(swarm, swarm.machines().getFirst());

    @BeforeEach
    void fillHosts() {
        put(DataLocation.ofHostPath("/srv/db"), Volume.Content.FILLED);
        put(DataLocation.ofHostPath("/var/log"), Volume.Content.FILLED);
        put(DataLocation.ofHostPath("/run/panal/docker.sock"), Volume.Content.FILLED);
        put(DataLocation.ofVolume("shop_cache"), Volume.Content.FILLED);
        put(DataLocation.ofVolume("shop_share"), Volume.Content.SHARED);
        put(new DataLocation(DataLocation.Kind.VOLUME, "shop_data", "base"), Volume.Content.FILLED);
        swarm.volumeInvariants().markShared("shop_data");
    }

    private void put(DataLocation location, Volume.Content content) {
        swarm.machines()
                .forEach(
                        machine -> swarm.volumeInvariants().diskOf(machine.id()).setContent(location, content));
    }

    private static String file(String services) {
        return "services: {%s}\n%s".formatted(services, VOLUMES);
    }

    private static String db(String mounts) {
        return "db: {image: db, volumes: [%s]}".formatted(mounts);
    }

    private String deploy(int status, String services, String... options) {
        client.takeOutput();
        int ended = client.deploy(file(services), options);
        String output = client.takeOutput();
        assertThat(ended).as(output).isEqualTo(status);
        return output;
    }

    /// Asserts that a deployment and its dry run are refused and change nothing, and that the options which the
    /// refusal names let it pass. Returns the refusal.
    private String expectRefusalUntilAccepted(String services, String... options) {
        client.takeChanges();
        List<String> words = new ArrayList<>(List.of(options));
        words.add("--dry-run");
        assertThat(deploy(1, services, words.toArray(String[]::new))).contains("would leave its data behind");
        String refusal = deploy(1, services, options);
        assertThat(client.takeChanges()).isEmpty();
        assertThat(refusal).contains("To keep the data", "Nothing was changed");

        words.removeLast();
        words.add("--detach");
        Pattern.compile("--leave-data [^\\s]+")
                .matcher(refusal)
                .results()
                .map(MatchResult::group)
                .forEach(option -> words.addAll(List.of(option.split(" ", -1))));
        deploy(0, services, words.toArray(String[]::new));
        assertThat(client.takeChanges()).isNotEmpty();
        deploy(0, services, "--detach");
        return refusal;
    }

    @ParameterizedTest(name = "{0} to {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            data:/d           | other:/d                  | shop_data  | volume shop_other takes its place at /d
            data:/d           | named:/d                  | shop_data  | data: {name: "shop_data"}
            data:/d           | ``                        | shop_data  | is no longer mounted at /d
            data:/d           | data:/e                   | shop_data  | moves from /d to /e
            data:/d/base      | data:/d                   | shop_data  | base in volume shop_data takes its place
            data:/d           | /srv/new:/d               | shop_data  | the host's /srv/new takes its place
            data:/d           | {type: tmpfs, target: /d} | shop_data  | is no longer mounted at /d
            data:/d           | /d                        | shop_data  | is no longer mounted at /d
            data:/d           | share:/d                  | shop_data  | volume shop_share (:/a) takes its place
            data:/d           | slots:/d                  | shop_data  | volume shop_db-1 takes its place
            data:/d           | data:/d, other:/d/base    | shop_data  | base in volume shop_data is on
            data:/d           | {type: volume, source: data, target: /d, volume: {subpath: v2}} | shop_data | v2 in volume
            data:/d, other:/e | data:/e, other:/d         | shop_other | volume shop_data takes its place at /e
            slots:/d          | shards:/d                 | shop_db-1  | db: {name: "shop_db-{{.Task.Slot}}"}
            share:/d          | data:/d                   | shop_share | and its `driver_opts`
            bound:/d          | data:/d                   | shop_bound | the host's /srv/db is on
            /srv/db:/d        | data:/d                   | /srv/db    | mount `/srv/db:/d`
            /srv/db:/d        | /srv/new:/d               | /srv/db    | the host's /srv/new takes its place
            /srv/db:/d        | ``                        | /srv/db    | is no longer mounted
            /run/panal/docker.sock:/s | /var/run/docker.sock:/s | /run/panal/docker.sock | is Docker's
            """)
    void aChangedMountIsRefusedUntilItIsMeant(String before, String after, String name, String words) {
        deploy(0, db(before));

        assertThat(expectRefusalUntilAccepted(db(after))).contains("--leave-data " + name, words);
    }

    @ParameterizedTest(name = "{0} to {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            data:/d                   | again:/d/
            data:/d                   | data:/d:ro
            data:/d                   | data:/d, other:/e
            data:/d                   | data:/d, other:/d/new
            data:/d                   | data:/d, /srv/db:/d/base:ro
            data:/d:ro                | other:/d
            cache:/d                  | ``
            share:/d                  | same:/d
            bound:/d                  | /srv/db:/d
            /srv/db:/d                | bound:/d
            /srv/db:/d/db             | /srv:/d
            /srv/db:/d:ro             | ``
            /srv/empty:/d             | data:/d
            /var/log:/d               | ``
            {type: tmpfs, target: /d} | data:/d
            """)
    void aChangeThatLeavesNoDataPasses(String before, String after) {
        deploy(0, db(before));

        assertThat(deploy(0, db(after), "--detach")).doesNotContain("behind");
    }

    @Test
    void anEmptyVolumeMayGoUnlessItsNodeCannotTell() {
        put(DataLocation.ofVolume("shop_data"), Volume.Content.EMPTY);
        String service = "db: {image: db, volumes: ['%s:/d'], deploy: {placement: {constraints: [node.role==worker]}}}";
        deploy(0, service.formatted("data"));
        deploy(0, service.formatted("other"), "--dry-run");

        Volume volume = swarm.view().volumeNamed("shop_data").orElseThrow();
        swarm.machines().stream()
                .filter(machine -> volume.isOwnedBy(machine.id()))
                .forEach(swarm::crash);
        swarm.world().advance(Duration.ofMinutes(1));

        expectRefusalUntilAccepted(service.formatted("other"));
    }

    @Test
    void theNameOfAnotherVolumeAcceptsNothingAndTheMountAcceptsAllSlots() {
        String service = "db: {image: db, volumes: ['%s:/d'], deploy: {replicas: 3}}";
        deploy(0, service.formatted("slots"));

        assertThat(deploy(1, service.formatted("shards"), "--leave-data", "shop_db-1"))
                .contains("add --leave-data shop_db-2 --leave-data shop_db-3");
        assertThat(deploy(0, service.formatted("shards"), "--leave-data", "shop_db:/d"))
                .contains("Warning: service shop_db would leave its data behind: volume shop_db-3");
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"--prune", "--quiet"})
    void aServiceThatIsRenamedWithItsVolumeIsRefused(String option) {
        deploy(0, db("data:/d"));

        assertThat(expectRefusalUntilAccepted("base: {image: base, volumes: ['other:/d']}", option))
                .contains("the new service shop_base starts without it");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            web: {image: web}                         | the service is removed
            base: {image: db, volumes: ['data:/e']}   | the new service shop_base
            copy: {image: cp, volumes: ['data:/b:ro']} | the service is removed
            """)
    void aPruneThatLeavesDataIsRefused(String services, String words) {
        deploy(0, db("data:/d"));

        assertThat(expectRefusalUntilAccepted(services, "--prune")).contains(words);
    }

    @Test
    void twoRunningWritersCannotSwapTheirVolumes() {
        String services = "db: {image: db, volumes: ['%s:/d']}, log: {image: db, volumes: ['%s:/d']}";
        deploy(0, services.formatted("data", "other"));

        String swapped = services.formatted("other", "data");

        assertThat(deploy(1, swapped)).contains("would leave its data behind");
        assertThat(deploy(1, swapped, "--leave-data=shop_data", "--leave-data=shop_other"))
                .contains("shop_other has a writer", "shop_data has a writer");
    }

    @Test
    void aVolumeOfEachNodeKeepsTheConstraintThatAMigrationHasAdded() {
        String service = "db: {image: db, volumes: ['cache:/d'], deploy: {placement: {constraints: [%s]}}}";
        deploy(0, service.formatted("node.hostname!=" + swarm.machines().get(1).name()));

        assertThat(expectRefusalUntilAccepted(service.formatted(""))).contains("without the constraint");
    }

    @Test
    void aRenamedServiceOrOneOfSeveralUsersMayBePruned() {
        deploy(0, db("data:/d") + ", worker: {image: worker, volumes: ['data:/w']}");

        deploy(0, db("data:/d"), "--prune");
        deploy(0, "base: {image: db, volumes: ['data:/d']}, new: {image: new, volumes: ['other:/d']}", "--prune");
    }

    @Test
    void aServiceThatTheFileLacksKeepsItsDataWithoutAPrune() {
        deploy(0, db("data:/d"));

        deploy(0, "web: {image: web, volumes: ['other:/uploads']}");
    }

    @ParameterizedTest(name = "{0}, then {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            stack rm shop      | other:/d
            stack rm shop      | ``
            service rm shop_db | other:/d
            service rm shop_db | data:/e
            """)
    void aRemovalBeforeTheDeploymentDoesNotHideTheChange(String removal, String mounts) {
        deploy(0, db("data:/d") + ", web: {image: web}");
        client.expect(0, removal);

        assertThat(expectRefusalUntilAccepted(db(mounts) + ", web: {image: web}"))
                .contains("--leave-data shop_data");
    }

    @Test
    void aRemovedStackReturnsWithFewerSlots() {
        String service = "db: {image: db, volumes: ['slots:/d'], deploy: {replicas: %d}}";
        deploy(0, service.formatted(3));
        client.expect(0, "stack rm shop");

        deploy(0, service.formatted(2));
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"", "node.role==worker", "node.hostname==OTHER"})
    void aServiceKeepsTheConstraintThatHoldsItAtItsHostDirectory(String constraint) {
        String service = "db: {image: db, volumes: ['/srv/db:/d'], deploy: {placement: {constraints: [%s]}}}";
        String home = "node.hostname==" + swarm.machines().get(1).name();
        deploy(0, service.formatted(home));
        deploy(0, service.formatted("node.id==" + swarm.machines().get(1).id().value()), "--dry-run");

        assertThat(expectRefusalUntilAccepted(service.formatted(
                        constraint.replace("OTHER", swarm.machines().get(2).name()))))
                .contains("write `constraints: [%s]`".formatted(home));
    }

    @Test
    void theCommandsOfAServiceRefuseToo() {
        deploy(0, db("data:/d"));
        client.takeChanges();
        String replace = "service update --mount-add type=volume,source=shop_other,target=/d shop_db";

        assertThat(client.expect(1, "service update --mount-rm /d shop_db")).contains("--leave-data shop_data");
        assertThat(client.expect(1, replace)).contains("--leave-data shop_data");
        assertThat(client.takeChanges()).isEmpty();
        client.expect(0, replace + " --leave-data shop_data");

        assertThat(client.expect(1, "service rollback shop_db")).contains("--leave-data shop_other");
        assertThat(client.expect(1, "service update --rollback shop_db")).contains("--leave-data shop_other");
        client.expect(0, "service update --rollback --leave-data shop_other shop_db");
    }

    @Test
    void aStackReturnsToAnotherVolumeOnlyIfThatIsMeant() {
        deploy(0, db("data:/d"));
        deploy(0, db("other:/d"), "--leave-data", "shop_data");
        client.takeChanges();

        assertThat(client.expect(1, "stack rollback shop")).contains("--leave-data shop_other");
        assertThat(client.takeChanges()).isEmpty();
        client.expect(0, "stack rollback --leave-data shop_other shop");
    }

    @Test
    void aRollbackRemovesAServiceThatTheLastReleaseHasAdded() {
        deploy(0, "web: {image: web}");
        deploy(0, "web: {image: web}, " + db("data:/d"));

        client.expect(0, "stack rollback shop");
        deploy(0, "web: {image: web}, " + db("data:/d"));
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"data:/d", "/srv/db:/d", "slots:/d", "share:/d"})
    void theStockClientIsWarned(String mount) {
        deploy(0, db(""));
        Service without = swarm.view().serviceNamed("shop_db").orElseThrow();
        deploy(0, db(mount));
        long version =
                swarm.view().services().require(without.id()).meta().version().index();

        Response response = swarm.await(
                swarm.managerOn(swarm.machines().getFirst()).orElseThrow(),
                new Command.UpdateService(without.id(), version, without.spec(), false, ""));

        assertThat(((Response.Done) response).warnings())
                .anyMatch(warning -> warning.startsWith("service shop_db leaves its data behind"));
    }

    @Test
    void theDashboardDeploysWhenTheUserHasAcceptedTheVolume() {
        deploy(0, db("data:/d"));
        var edited = new EditedComposeFile("shop", file(db("other:/d")), "");

        int status = client.run((_, session) -> {
            var editing = new StackEditing(session);
            StackEditing.Review refused = editing.review(new StackEditing.Change(edited, false, false, List.of()));
            assertThat(refused.problems()).hasSize(1);
            assertThat(refused.leftData()).containsExactly("shop_data");

            var change = new StackEditing.Change(edited, false, false, refused.leftData());
            StackEditing.Review review = editing.review(change);
            assertThat(review.problems()).isEmpty();
            assertThat(editing.apply(editing.accept(change, review.revision()).orElseThrow()))
                    .containsExactly("shop_db");
            return 0;
        });

        assertThat(status).as(client.takeOutput()).isZero();
    }
}
