package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests pulling, pushing and building images, and the distribution of images to the nodes that run tasks.
@OnSharedCluster
class ImageIT {
    private static final String NAME = "pulled";

    private final Cluster cluster;
    private final MachineFixture place;

    ImageIT(Cluster cluster) {
        this.cluster = cluster;
        this.place = cluster.place();
    }

    @AfterEach
    void tearDown() {
        cluster.removeService(NAME);
    }

    @Test
    void anImageIsPulledByTagAndByDigest() {
        String pulled =
                place.docker("manager-1", "pull", cluster.image("busybox")).requireSuccess();
        assertThat(pulled).contains("Digest: sha256:").endsWith(cluster.image("busybox") + ":latest");
        String digest = pulled.lines()
                .filter(line -> line.startsWith("Digest: "))
                .map(line -> line.substring("Digest: ".length()))
                .findFirst()
                .orElseThrow();
        String exact = cluster.image("busybox") + "@" + digest;
        cluster.docker("service", "create", "-d", "--name", NAME, exact, "sleep", "1000")
                .requireSuccess();
        cluster.awaitRunning(NAME, 1);
        assertThat(cluster.docker("service", "inspect", "--format", "{{.Spec.TaskTemplate.ContainerSpec.Image}}", NAME)
                        .requireSuccess())
                .isEqualTo(exact);
    }

    @Test
    void aTagPushedFromOneMachineRunsOnAnother() {
        String image = cluster.image("own/tool") + ":2";
        place.docker("manager-2", "pull", cluster.image("busybox")).requireSuccess();
        place.docker("manager-2", "tag", cluster.image("busybox"), image).requireSuccess();
        assertThat(place.docker("manager-2", "push", image).requireSuccess()).contains("digest: sha256:");
        cluster.docker(
                        "service",
                        "create",
                        "-d",
                        "--name",
                        NAME,
                        "--constraint",
                        "node.hostname==worker-2",
                        image,
                        "sleep",
                        "1000")
                .requireSuccess();
        cluster.awaitRunning(NAME, 1);
        assertThat(cluster.machinesOf(NAME)).containsExactly("worker-2");
    }

    /// Verifies that no task is rejected when every machine pulls the same new image for several services
    /// concurrently.
    @Test
    void anUncachedImageIsPulledForSixServicesConcurrently() throws Exception {
        List<String> services = IntStream.rangeClosed(1, 6)
                .mapToObj(number -> NAME + "-" + number)
                .toList();
        String image = pushUncachedImage();
        try (ExecutorService scope = Executors.newVirtualThreadPerTaskExecutor()) {
            for (String service : services) {
                String manager = Cluster.MANAGERS.get(services.indexOf(service) % 3);
                Future<?> _ = scope.submit(() -> place.docker(
                                manager,
                                "service",
                                "create",
                                "-d",
                                "--name",
                                service,
                                "--replicas",
                                "5",
                                image,
                                "sleep",
                                "1000")
                        .requireSuccess());
            }
        }
        try {
            for (String service : services) {
                cluster.awaitRunning(service, 5);
                assertThat(cluster.docker("service", "ps", "-q", service)
                                .requireSuccess()
                                .lines())
                        .as("no task of %s was rejected and replaced", service)
                        .hasSize(5);
            }
        } finally {
            services.forEach(cluster::removeService);
        }
    }

    /// Pushes an image with a layer that no machine has stored, and returns the image's reference.
    private String pushUncachedImage() throws IOException {
        String image = cluster.image("fresh") + ":1";
        Path context = Files.createDirectory(place.storage().resolve("context"));
        byte[] layer = new byte[4 << 20];
        new SplittableRandom(1).nextBytes(layer);
        Files.write(context.resolve("layer"), layer);
        Files.writeString(
                context.resolve("Dockerfile"), "FROM %s%nCOPY layer /layer%n".formatted(cluster.image("busybox")));
        place.docker("manager-1", "build", "-t", image, context.toString()).requireSuccess();
        place.docker("manager-1", "push", image).requireSuccess();
        place.docker("manager-1", "rmi", image).requireSuccess();
        return image;
    }

    /// Verifies that an image built on a manager runs on all nodes without a push, even on a node that has a
    /// different image of the same name.
    @Test
    void anImageThatWasBuiltOnOneManagerRunsOnAllMachines() throws IOException {
        String image = "built-here";
        place.docker("worker-1", "pull", cluster.image("busybox")).requireSuccess();
        place.docker("worker-1", "tag", cluster.image("busybox"), image).requireSuccess();
        Path context = Files.createDirectory(place.storage().resolve("built"));
        byte[] layer = new byte[4 << 20];
        new SplittableRandom(2).nextBytes(layer);
        Files.write(context.resolve("layer"), layer);
        Files.writeString(
                context.resolve("Dockerfile"), "FROM %s%nCOPY layer /layer%n".formatted(cluster.image("busybox")));
        place.docker("manager-2", "build", "-t", image, context.toString()).requireSuccess();

        ProcessResult created = place.docker(
                "manager-2", "service", "create", "-d", "--name", NAME, "--mode", "global", image, "sleep", "1000");

        created.requireSuccess();
        assertThat(created.err()).isEmpty();
        cluster.awaitRunning(NAME, 5);
        assertThat(cluster.docker("service", "inspect", "--format", "{{.Spec.TaskTemplate.ContainerSpec.Image}}", NAME)
                        .requireSuccess())
                .startsWith(image + ":latest@sha256:");
        String id = place.docker("manager-2", "image", "inspect", "--format", "{{.Id}}", image)
                .requireSuccess();
        String container = place.docker(
                        "worker-1", "ps", "-q", "--filter", "label=com.docker.swarm.service.name=" + NAME)
                .requireSuccess();
        assertThat(place.docker("worker-1", "inspect", "--format", "{{.Image}}", container)
                        .requireSuccess())
                .isEqualTo(id);
    }

    /// Verifies that a worker runs each new build of a tag, although the service's spec has no digest. Deployment
    /// tools send no digest, and force an update after each build.
    @Test
    void eachBuildOfATagReachesAWorkerThoughTheServiceHasNoDigest() throws IOException {
        Path context = Files.createDirectory(place.storage().resolve("tagged"));
        String create =
                "service create -d --no-resolve-image --constraint node.role==worker --stop-signal KILL --name %s by-tag";
        for (String command : List.of(create, "service update -d --force %s")) {
            String word = "built-to-" + command.split(" ")[1];
            Files.writeString(
                    context.resolve("Dockerfile"),
                    "FROM %s%nCMD echo %s; sleep 1000%n".formatted(cluster.image("busybox"), word));
            place.docker("manager-2", "build", "-t", "by-tag", context.toString())
                    .requireSuccess();

            place.docker("manager-2", command.formatted(NAME).split(" ")).requireSuccess();

            Eventually.awaitMatch(
                    "the task's output",
                    () -> cluster.docker("service", "logs", NAME).out(),
                    output -> output.contains(word));
        }
    }

    @Test
    void aTaskWithoutItsImageIsRejectedWithTheReason() {
        String missing = cluster.image("none") + ":9";
        ProcessResult ran = cluster.docker("service", "create", "-d", "--name", NAME, missing);
        ran.requireSuccess();
        assertThat(ran.err()).contains("image %s could not be accessed on a registry to record".formatted(missing));
        Eventually.awaitMatch(
                "the task's error",
                () -> cluster.panal("service", "ps", "--no-trunc", "--format", "{{.CurrentState}} {{.Error}}", NAME)
                        .requireSuccess(),
                output -> output.contains("Rejected")
                        && (output.contains("unknown") || output.contains("No such image")));
    }
}
