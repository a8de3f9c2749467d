package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Condition;
import io.panal.api.model.Id;
import io.panal.api.model.Problem;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Settings;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/// Verifies the validation of labels that several services set on the same volume, and of invalid labels that an
/// earlier Panal release has stored.
class LabelsTest {
    private static final String BACKUP_LABELS = "backup.to=offsite backup.schedule=@daily backup.dump=pg_dump";

    private final FakeCluster cluster = FakeCluster.of(1);

    @BeforeEach
    void createRepository() {
        cluster.submit(new Command.CreateSecret(
                new Id<>("offsite"),
                new Secret.SecretSpec("offsite", Map.of(), "YQ==", Optional.empty(), Optional.empty())));
    }

    /// Returns the spec of a service that mounts the volume `rows`. Only the service `db` mounts the volume
    /// writable.
    ///
    /// @param pairs the volume's labels as `key=value`, without the prefix `io.panal.`, separated by spaces
    private static ServiceSpec specWithVolume(String name, String pairs) {
        ObjectNode spec = (ObjectNode) Codec.JSON.tree(FakeCluster.replicatedSpec(name, 1, "db:1"));
        ObjectNode labels = spec.withArray("/TaskTemplate/ContainerSpec/Mounts")
                .addObject()
                .put("Type", "volume")
                .put("Source", "rows")
                .put("Target", "/rows")
                .put("ReadOnly", !name.equals("db"))
                .withObject("/VolumeOptions/Labels");
        Stream.of(pairs.split(" "))
                .map(pair -> pair.split("=", 2))
                .forEach(pair -> labels.put("io.panal." + pair[0], pair[1]));
        return Codec.JSON.bind(spec, ServiceSpec.class);
    }

    private void storeUnchecked(Id<Service> id, ServiceSpec spec) {
        Service service = cluster.settle().service(id);
        cluster.view = cluster.view.after(
                new Batch(cluster.now, List.of(new Change.Put(service.withUpdatedSpec(spec, service.revision())))));
        cluster.manager = new Manager();
        cluster.startNewTerm();
        cluster.settle();
    }

    private List<String> problems() {
        return Problems.of(new Observation(cluster.view, FakeCluster.MANAGER, cluster.now, Duration.ZERO)).stream()
                .filter(problem -> problem.kind() == Condition.Kind.LABELS)
                .map(Problem::cause)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"backup.by=pause,it must be dump", "backup.dump=true,it has two values"})
    void aReaderCannotContradictTheWriter(String label, String reason) {
        cluster.create(specWithVolume("db", BACKUP_LABELS));

        assertThat(cluster.tryCreate(specWithVolume("reader", label)).toString())
                .contains(reason, "service db");
        assertThat(cluster.view.serviceNamed("reader")).isEmpty();
    }

    @Test
    void aSharedLabelCanChangeServiceByServiceAndIsAProblemMeanwhile() {
        Id<Service> db = cluster.create(specWithVolume("db", BACKUP_LABELS));
        Id<Service> reader = cluster.create(specWithVolume("reader", BACKUP_LABELS));

        assertThat(cluster.update(db, specWithVolume("db", BACKUP_LABELS + "all"))
                        .toString())
                .contains("until service reader");
        assertThat(problems()).singleElement().asString().contains("two values");
        cluster.update(reader, specWithVolume("reader", BACKUP_LABELS + "all"));
        assertThat(problems()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"backup.by=pause", "backups.to=offsite", "backup.timezone=Mars/Olympus", "backup.keep=some"})
    void aStoredInvalidLabelIsAProblemThatStopsNeitherBackupsNorUpdates(String label) {
        cluster.create(specWithVolume("db", BACKUP_LABELS));
        Id<Service> reader = cluster.create(specWithVolume("reader", BACKUP_LABELS));

        storeUnchecked(reader, specWithVolume("reader", label));

        Volume volume = cluster.view.volumeNamed("rows").orElseThrow();
        String key = "io.panal." + label.split("=")[0];
        assertThat(volume.labels()).containsKey(key);
        assertThat(volume.backups().settledUntil()).isPresent();
        assertThat(VolumeSettings.of(volume).method()).contains(VolumeSettings.Method.DUMP);
        assertThat(problems()).singleElement().asString().contains(key);
        assertThat(cluster.update(reader, specWithVolume("reader", label)))
                .isInstanceOf(Response.Done.class)
                .asString()
                .contains(key);
    }

    @ParameterizedTest
    @CsvSource({
        "io.panel.https.allow,true",
        "panal.backup.to,true",
        "' io.panal.https',true",
        "IO.PANAL.x,true",
        "io.panel.host,false",
        "io.panalytics.id,false",
        "panal.registry,false"
    })
    void aMisspeltPrefixIsRejectedButThirdPartyLabelsAreNot(String key, boolean isRefused) {
        assertThat(Settings.ofService(Map.of(key, "x")).errors()).hasSize(isRefused ? 1 : 0);
    }

    @Test
    void copiesOfASpecShareTheParsedSettings() {
        ServiceSpec spec = FakeCluster.replicatedSpec("web", 1, "web:1", """
                , "Labels": {"io.panal.scale.max": "3", "io.panal.scale.cpu": "1"}""");

        assertThat(spec.withScaledCount(2))
                .isNotEqualTo(spec)
                .extracting(ServiceSpec::settings)
                .isSameAs(spec.settings());
    }

    @Test
    void theExampleOfEachTypeIsValid() {
        assertThat(Settings.ALL).allSatisfy(setting -> {
            assertThat(setting.type().example()).matches(setting.type().pattern());
            assertThat(setting.type().parser().apply(setting.type().example())).isNotNull();
        });
    }
}
