package io.panal.node.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TaskSpec;
import io.panal.api.request.Query;
import io.panal.core.engine.ApiRequest;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import io.panal.http.HttpRefusal;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Platform;
import io.panal.images.transfer.Puller;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests how [MovedTags] resolves an image tag to the current digest during a service update.
class MovedTagsTest {
    private static final String CLIENT = "Docker-Client/29.7.2 (linux)";
    private static final Descriptor NEW = Descriptor.of("manifest", new byte[1]);

    private final List<String> logins = new ArrayList<>();
    private final MovedTags tags = new MovedTags((name, login) -> {
        if (name.familiarName().equals("gone")) {
            throw new HttpRefusal(404, "manifest unknown");
        }
        logins.add(login);
        return new Puller.Resolved(NEW, List.of(new Platform("linux", "arm64", "")));
    });

    @ParameterizedTest(name = "{0} updates {1} to {2} {3}: {4}")
    @CsvSource(delimiter = '|', textBlock = """
            Docker-Client/29.7.2 | app:1@OLD | app:1     | ''                | app:1@NEW
            Docker-Client/29.7.2 | app:1@OLD | app:2     | ''                | app:2@NEW
            Docker-Client/29.7.2 | app:1@OLD | app:1@OLD | ''                | app:1@OLD
            Docker-Client/29.7.2 | app:1     | app:2     | ''                | app:2
            Docker-Client/29.7.2 | app:1@OLD | Wrong!    | ''                | Wrong!
            Docker-Client/29.7.2 | app:1@OLD | app:2     | rollback=previous | app:2
            Docker-Client/28.2.2 | app:1@OLD | app:2     | ''                | app:2
            Panal-Client/0.1.0   | app:1@OLD | app:2     | ''                | app:2
            """)
    void aPinnedServiceGetsTheDigestThatDockerClient29DoesNotResolve(
            String client, String previous, String sent, String query, String stored) throws IOException {
        ApiRequest followed = tags.pinIfNeeded(update(body(sent), query, ""), client, view(previous))
                .request();

        assertThat(spec(followed.body()).taskTemplate().containerSpec())
                .isEqualTo(spec(body(stored)).taskTemplate().containerSpec());
    }

    @Test
    void thePlatformsAreThoseOfTheNewImage() throws IOException {
        TaskSpec task = spec(follow(body("app:2"), "").request().body()).taskTemplate();

        assertThat(task.placement().orElseThrow().platforms()).containsExactly(new TaskSpec.Platform("arm64", "linux"));
    }

    @Test
    void theRequestOfAStackDeployIsNotChanged() throws IOException {
        String body = body("app:2").replace("as-deployed", "app:2");

        assertThat(follow(body, "").request().body()).isEqualTo(body);
    }

    @Test
    void theStoredLoginGoesOnlyToItsOwnRegistry() throws IOException {
        follow(body("app:2"), "");
        follow(body("app:2"), "sent");
        follow(body("other.example/app:2"), "");

        assertThat(logins).containsExactly("stored", "sent", "");
    }

    @Test
    void anImageThatIsNotFoundIsDeployedWithAWarning() throws IOException {
        MovedTags.PinResult followed = follow(body("gone:1"), "");

        assertThat(followed.request().body()).isEqualTo(body("gone:1"));
        assertThat(followed.warnings()).singleElement().asString().contains("manifest unknown");
    }

    private MovedTags.PinResult follow(String body, String login) throws IOException {
        return tags.pinIfNeeded(update(body, "", login), CLIENT, view("app:1@OLD"));
    }

    private static ApiRequest update(String body, String query, String login) {
        return new ApiRequest("POST", "/services/one/update", Query.parse(query), body, login);
    }

    private static String body(String image) {
        String full = image.replace("OLD", "sha256:" + "0".repeat(64))
                .replace("NEW", NEW.digest().toString());
        return """
                {"Name": "web", "Labels": {"com.docker.stack.image": "as-deployed"},
                 "TaskTemplate": {"ContainerSpec": {"Image": "%s"}}}
                """.formatted(full);
    }

    private static ServiceSpec spec(String body) {
        return Codec.JSON.read(body.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    private static View view(String image) {
        ServiceSpec spec = spec(body(image));
        Service web = Service.create(new Id<>("one"), spec, new Id<>("first"), Instant.EPOCH);
        var revision = new Revision(web.revision(), Meta.UNSTAMPED, web.id(), spec.taskTemplate(), List.of(), "stored");
        return View.EMPTY.after(new Batch(Instant.EPOCH, List.of(new Change.Put(revision), new Change.Put(web))));
    }
}
