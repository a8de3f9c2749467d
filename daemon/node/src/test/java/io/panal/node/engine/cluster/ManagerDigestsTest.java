package io.panal.node.engine.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.ServiceSpec;
import io.panal.core.manager.control.Command;
import io.panal.http.HttpRefusal;
import io.panal.images.manifest.Descriptor;
import io.panal.images.transfer.Puller;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how a manager resolves and records the digest of a service's image. With the digest, nodes can fetch the
/// image from each other when the registry rejects a pull.
class ManagerDigestsTest {
    private static final Descriptor IMAGE = Descriptor.of("manifest", new byte[1]);

    @ParameterizedTest(name = "{0} with the login {1}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
            app  | {"username":"a","password":"b"} | true
            app  | {}                              | false
            gone | {"username":"a","password":"b"} | false
            """)
    void theDigestIsResolvedWhileTheRegistryLoginIsFresh(String image, String login, boolean isNoted)
            throws IOException {
        var digests = new ManagerDigests(_ -> Optional.empty(), (name, _) -> {
            if (name.familiarName().equals("gone")) {
                throw new HttpRefusal(404, "manifest unknown");
            }
            return new Puller.Resolved(IMAGE, List.of());
        });
        String json = "{'Name': 'web', 'TaskTemplate': {'ContainerSpec': {'Image': '%s'}}}".formatted(image);
        ServiceSpec spec = Codec.JSON.read(json.replace('\'', '"').getBytes(UTF_8), ServiceSpec.class);
        var update = new Command.UpdateService(
                new Id<>("web"), 1, spec, false, Base64.getUrlEncoder().encodeToString(login.getBytes(UTF_8)));

        assertThat(digests.addDigest(update))
                .isEqualTo(update.withManagerDigest(isNoted ? IMAGE.digest().toString() : ""));
    }
}
