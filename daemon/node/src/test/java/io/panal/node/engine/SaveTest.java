package io.panal.node.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.images.manifest.Platform;
import io.panal.kernel.testing.RequiresRoot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies `docker save` and `docker load` with the stock docker client, for current and legacy archive formats.
@Timeout(120)
@RequiresRoot
class SaveTest {
    private static EngineHost host;

    @TempDir
    private Path directory;

    @BeforeAll
    static void open() throws Exception {
        host = new EngineHost(new NoSwarm(), (_, _, _) -> {});
    }

    @AfterAll
    static void close() throws IOException {
        host.close();
    }

    private StockDocker.Outcome docker(String... words) throws Exception {
        return host.docker.run(words);
    }

    private String imageId(String image) throws Exception {
        return docker("image", "inspect", "--format", "{{.Id}}", image).out().strip();
    }

    private static void run(Path folder, String... words) throws Exception {
        Process process =
                new ProcessBuilder(words).directory(folder.toFile()).inheritIO().start();
        assertThat(process.waitFor()).as(String.join(" ", words)).isZero();
    }

    private Path save(String... images) throws Exception {
        Path archive = directory.resolve("saved.tar");
        String[] words = new String[images.length + 3];
        words[0] = "save";
        words[1] = "-o";
        words[2] = archive.toString();
        System.arraycopy(images, 0, words, 3, images.length);
        assertThat(docker(words).err()).isEmpty();
        return archive;
    }

    /// Creates the images `name:1`, which is busybox, and `name:2`, which adds a layer to the first image.
    private void createTwoImages(String name) throws Exception {
        docker("tag", "busybox", name + ":1");
        Files.writeString(directory.resolve("Dockerfile"), "FROM busybox\nRUN echo text of " + name + " > /text\n");
        assertThat(docker("build", "-t", name + ":2", directory.toString()).out())
                .contains("Successfully tagged " + name + ":2");
    }

    @Test
    void aSavedImageIsLoadedWithAllItsTags() throws Exception {
        createTwoImages("both");
        String first = imageId("both:1");
        String second = imageId("both:2");
        Path archive = save("both");
        docker("rmi", "both:1", "both:2");
        docker("builder", "prune", "-f");
        assertThat(imageId("both:2")).isEmpty();

        assertThat(docker("load", "-i", archive.toString()).out())
                .contains("Loaded image: both:1\n", "Loaded image: both:2\n");

        assertThat(imageId("both:1")).isEqualTo(first);
        assertThat(imageId("both:2")).isEqualTo(second);
        assertThat(docker("run", "--rm", "both:2", "cat", "/text").out()).isEqualTo("text of both\n");
    }

    @Test
    void aCompressedArchiveIsLoadedAndAnImageWithoutATagKeepsItsId() throws Exception {
        createTwoImages("zipped");
        String id = imageId("zipped:2");
        byte[] plain = Files.readAllBytes(save(id));
        var zipped = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(zipped)) {
            gzip.write(plain);
        }
        docker("rmi", "zipped:2");
        docker("builder", "prune", "-f");

        assertThat(host.docker.runWithStdin(zipped.toByteArray(), "load").out())
                .isEqualTo("Loaded image ID: " + id + "\n");
        assertThat(docker("run", "--rm", id, "cat", "/text").out()).isEqualTo("text of zipped\n");
    }

    @Test
    void theArchiveIsAlsoAnOciLayout() throws Exception {
        createTwoImages("layout");
        String id = imageId("layout:2");
        run(directory, "tar", "-xf", save("layout:2").toString());
        docker("rmi", "layout:2");
        docker("builder", "prune", "-f");
        run(directory, "tar", "-cf", "only.tar", "blobs", "index.json", "oci-layout");

        assertThat(docker("load", "-i", directory.resolve("only.tar").toString())
                        .out())
                .isEqualTo("Loaded image: layout:2\n");
        assertThat(imageId("layout:2")).isEqualTo(id);
        assertThat(docker("run", "--rm", "layout:2", "cat", "/text").out()).isEqualTo("text of layout\n");
    }

    @Test
    void aLegacyArchiveWithCompressedLayersIsLoaded() throws Exception {
        createTwoImages("old");
        String id = imageId("old:2");
        run(directory, "tar", "-xf", save("old:2").toString());
        docker("rmi", "old:2");
        docker("builder", "prune", "-f");
        run(directory, "sh", "-c", """
                set -e
                mkdir old one
                cp blobs/sha256/%1$s old/%1$s.json
                n=0
                for layer in $(sed 's/.*"Layers":\\[\\([^]]*\\)].*/\\1/; s/[",]/ /g' manifest.json); do
                    n=$((n + 1))
                    mkdir old/$n
                    cat $layer | gzip > one/$n.tar
                    ln -s ../../one/$n.tar old/$n/layer.tar
                    layers="$layers${layers:+,}\\"old/$n/layer.tar\\""
                done
                printf '[{"Config":"old/%1$s.json","RepoTags":["old:2"],"Layers":[%%s]}]' "$layers" > manifest.json
                tar -cf old.tar ./old ./one ./manifest.json
                """.formatted(id.replaceFirst("^sha256:", "")));

        assertThat(docker("load", "-i", directory.resolve("old.tar").toString()).out())
                .isEqualTo("Loaded image: old:2\n");
        assertThat(imageId("old:2")).isEqualTo(id);
        assertThat(docker("run", "--rm", "old:2", "cat", "/text").out()).isEqualTo("text of old\n");
    }

    @Test
    void anArchiveWithAChainOfLayersAndNoManifestIsLoaded() throws Exception {
        for (String layer : new String[] {"low", "top"}) {
            Files.writeString(Files.createDirectory(directory.resolve(layer)).resolve("from"), layer);
            run(directory.resolve(layer), "tar", "cf", "layer.tar", "from");
        }
        Files.writeString(directory.resolve("low/json"), "{}");
        Files.writeString(directory.resolve("top/json"), "{\"parent\":\"low\",\"config\":{\"Cmd\":[\"/none\"]}}");
        Files.writeString(directory.resolve("repositories"), "{\"chained\":{\"1\":\"top\"}}");
        run(directory, "tar", "cf", "all.tar", "low", "top", "repositories");

        assertThat(docker("load", "-i", directory.resolve("all.tar").toString()).out())
                .contains("chained:1");

        assertThat(docker("inspect", "-f", "{{len .RootFS.Layers}} {{.Config.Cmd}}", "chained:1")
                        .out())
                .isEqualTo("2 [/none]\n");
        String container = docker("create", "chained:1").out().strip();
        docker("cp", container + ":/from", directory.resolve("found").toString());
        assertThat(directory.resolve("found")).hasContent("top");
        docker("rm", container);
        docker("rmi", "chained:1");
    }

    /// A repository at an address where no registry listens, so that every pull fails.
    private static final String UNREACHABLE_REPOSITORY = "127.0.0.1:1/moved";

    /// Writes `moved.tar` as Docker's containerd image store does: with compressed layers, and with an index of
    /// two platforms of which only a single platform is present.
    ///
    /// @param name the image's name in the archive; may be empty
    /// @param edit a shell command that changes the files before packing
    /// @return the digest of the index
    private String writeContainerdArchive(String name, String edit) throws Exception {
        Files.writeString(directory.resolve("text"), directory.toString());
        run(directory, "sh", "-c", """
                set -e
                mkdir -p root/bin blobs/sha256
                cp "$(command -v busybox)" root/bin/cat; cp text root/
                put() { sum=$(sha256sum <$1 | cut -c -64); cp $1 blobs/sha256/$sum; }
                about() { printf '"mediaType":"application/vnd.oci.image.%s","digest":"sha256:%s","size":%s' $2 $sum $(wc -c <$1); }
                tar -C root -cf layer .
                printf '{"os":"linux","architecture":"%s","rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \\
                    $3 $(sha256sum <layer | cut -c -64) >config
                gzip -1 layer; put layer.gz; layer=$sum; layers=$(about layer.gz layer.v1.tar+gzip)
                put config; config=$sum
                echo '{"schemaVersion":2, "config":{'$(about config config.v1+json)'},"layers":[{'$layers'}]}' >image
                put image; image=$sum; own=$(about image manifest.v1+json)
                sum=$(sha256sum <text | cut -c -64); absent=$(about text manifest.v1+json)
                echo '{"schemaVersion":2,"manifests":[{'$absent',"platform":{"os":"linux","architecture":"s390x"}},
                    {'$own',"platform":{"os":"linux","architecture":"'$3'"}}]}' >index
                put index; printf sha256:$sum >digest
                echo '{"schemaVersion":2,"manifests":[{'$(about index index.v1+json)'}]}' >index.json
                echo '[{"Config":"blobs/sha256/'$config'","RepoTags":['${1:+\\"$1\\"}'],"Layers":["blobs/sha256/'$layer'"]}]' >manifest.json
                eval "$2"
                tar -cf moved.tar blobs index.json manifest.json
                """, "sh", name, edit, Platform.ofHost().architecture());
        return Files.readString(directory.resolve("digest"));
    }

    private StockDocker.Outcome loadContainerdArchive() throws Exception {
        return docker("load", "-i", directory.resolve("moved.tar").toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", UNREACHABLE_REPOSITORY + ":1"})
    void aLoadedImageIsFoundByTheDigestOfItsIndex(String name) throws Exception {
        String pinned = UNREACHABLE_REPOSITORY + ":1@" + writeContainerdArchive(name, "");

        assertThat(loadContainerdArchive().out())
                .startsWith(name.isEmpty() ? "Loaded image ID: " : "Loaded image: " + name);

        assertThat(docker("run", "--rm", pinned, "cat", "/text").out()).isEqualTo(directory.toString());
        assertThat(docker("rmi", pinned).out()).contains("Deleted: ");
    }

    @Test
    void anImageWithoutItsManifestFailsToRunByDigestWithARemedy() throws Exception {
        String pinned = UNREACHABLE_REPOSITORY + ":1@"
                + writeContainerdArchive(UNREACHABLE_REPOSITORY + ":1", "rm blobs/sha256/$sum");
        assertThat(loadContainerdArchive().err()).isEmpty();

        assertThat(docker("run", "--rm", pinned, "cat", "/text").err()).contains("name it without the digest");
        assertThat(docker("run", "--rm", UNREACHABLE_REPOSITORY + ":1", "cat", "/text")
                        .out())
                .isEqualTo(directory.toString());
        docker("rmi", UNREACHABLE_REPOSITORY + ":1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            echo >>blobs/sha256/$image                           | does not match its digest
            sed -i "s/moved:1/moved@sha256:$config/" manifest.json | does not have this digest
            """)
    void anArchiveCannotForgeADigest(String edit, String error) throws Exception {
        String digest = writeContainerdArchive(UNREACHABLE_REPOSITORY + ":1", edit);

        assertThat(loadContainerdArchive().err()).contains(error);
        assertThat(imageId(UNREACHABLE_REPOSITORY + "@" + digest)).isEmpty();
    }

    @Test
    void invalidArchivesAndNamesAreRefused() throws Exception {
        assertThat(docker("save", "-o", directory.resolve("no.tar").toString(), "busybox", "nothere:1")
                        .err())
                .contains("No such image");
        assertThat(host.docker.runWithStdin(new byte[20 << 10], "load").err())
                .contains("invalid archive: does not contain a manifest.json");
        assertThat(host.docker
                        .runWithStdin("no archive".repeat(200).getBytes(UTF_8), "load")
                        .err())
                .contains("archive/tar: invalid tar header");
    }

    @Test
    void aSignatureBesideAnImageIsSkipped() throws Exception {
        createTwoImages("signed");
        String id = imageId("signed:2");
        run(directory, "tar", "-xf", save("signed:2").toString());
        docker("rmi", "signed:2");
        run(directory, "sh", "-c", """
                set -e
                blob() {
                    sum=$(printf %s "$2" | sha256sum | cut -c1-64)
                    printf %s "$2" > blobs/sha256/$sum
                    printf '{"mediaType":"application/vnd.%s+json","digest":"sha256:%s","size":%s}' $1 $sum ${#2}
                }
                image=$(sed 's/.*"manifests":.//; s/].*//' index.json)
                layer=$(blob dev.sigstore.bundle.v0.3 '{"a":1}')
                signature=$(blob oci.image.manifest.v1 \\
                    '{"schemaVersion":2,"config":'$(blob oci.empty.v1 {})',"layers":['$layer'],"subject":'"$image}")
                echo '{"schemaVersion":2,"manifests":['"$signature,$image]}" > index.json
                tar -cf signed.tar blobs index.json oci-layout
                """);

        assertThat(docker("load", "-i", directory.resolve("signed.tar").toString()))
                .isEqualTo(new StockDocker.Outcome(0, "Loaded image: signed:2\n", ""));
        assertThat(imageId("signed:2")).isEqualTo(id);
    }

    @Test
    void aCommitNamesItsOwnParentAmongImagesWithTheSameLayers() throws Exception {
        createTwoImages("twin");
        run(directory, "tar", "-xf", save("twin:2").toString());
        run(directory, "sh", "-c", """
                set -e
                sed 's/^{/{"variant":"",/' blobs/sha256/%1$s > twin.json
                sed -i 's,blobs/sha256/%1$s,twin.json,; s/twin:2/twin:3/' manifest.json
                tar -cf twin.tar blobs twin.json manifest.json
                """.formatted(imageId("twin:2").replace("sha256:", "")));
        docker("load", "-i", directory.resolve("twin.tar").toString());
        assertThat(imageId("twin:3")).isNotEmpty().isNotEqualTo(imageId("twin:2"));

        for (String parent : new String[] {"twin:2", "twin:3"}) {
            String container = docker("create", parent, "true").out().strip();
            String child = docker("commit", container).out().strip();
            docker("rm", container);
            assertThat(docker("history", "-q", "--no-trunc", child).out()).startsWith(child + "\n" + imageId(parent));
        }
    }
}
