package io.panal.volumes.relay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.request.Query;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which requests of a worker the managers sign or pass on, for the volume `db`.
class ScopesTest {
    private static S3Request.Signed sign(String location, boolean mayWrite, S3Request request) {
        return new S3Signer(
                        S3Location.parse(location),
                        Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "key"),
                        mayWrite)
                .sign(request, Instant.EPOCH);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GET    | /b/volumes/db/config             |                             | true  | true
            GET    | /b/volumes/db+2/data/00/00ab     |                             | true  | true
            GET    | /b/                              | location=                   | true  | true
            GET    | /b/                              | prefix=volumes/db/keys/     | true  | true
            PUT    | /b/volumes/db/locks/ab           |                             | false | true
            DELETE | /b/volumes/db/snapshots/ab       |                             | false | true
            DELETE | /b/state/config                  |                             | false | false
            DELETE | /b/volumes/db2/config            |                             | false | false
            DELETE | /b/volumes/db/../db2/config      |                             | false | false
            DELETE | /other/volumes/db/config         |                             | false | false
            DELETE | /b/volumes/db/config             | versionId=1                 | false | false
            PUT    | /b/volumes/db/config             | acl=                        | false | false
            DELETE | /b/                              |                             | false | false
            POST   | /b/                              | delete=                     | false | false
            PUT    | /b/                              | lifecycle=                  | false | false
            GET    | /b/                              | prefix=volumes/db           | false | false
            GET    | /b/                              |                             | false | false
            """)
    void anS3RequestStaysInItsRepository(String method, String path, String query, boolean restores, boolean backsUp) {
        Map<String, String> parameters = new HashMap<>();
        Query.parse(query == null ? "" : query)
                .parameters()
                .forEach((name, values) -> parameters.put(name, values.getFirst()));
        var request = new S3Request(method, path, parameters, Map.of(), "us-east-1");

        assertThat(sign("s3:https://s3.test/b/volumes/db", false, request).url().isEmpty())
                .isNotEqualTo(restores);
        assertThat(sign("s3:https://s3.test/b/volumes/db", true, request).url().isEmpty())
                .isNotEqualTo(backsUp);
    }

    @Test
    void noHeaderCopiesAnotherObject() {
        var copy =
                new S3Request("PUT", "/b/db/config", Map.of(), Map.of("x-amz-copy-source", "b/state/config"), "auto");

        assertThat(sign("s3:s3.test/b/db", true, copy)).isEqualTo(S3Request.Signed.REFUSED);
    }

    @ParameterizedTest
    @CsvSource({
        "s3:s3.amazonaws.com/b/db, https://s3.eu-west-1.amazonaws.com/b/db%2B2/config",
        "s3:https://s3.test:443//b/./db, https://s3.test/b/db%2B2/config",
        "s3:http://s3.test:9000/b/db, http://s3.test:9000/b/db%2B2/config"
    })
    void theUrlIsTheServersInTheBucketsRegion(String location, String url) {
        var request = new S3Request("GET", "/b/db+2/config", Map.of(), Map.of(), "eu-west-1");

        assertThat(sign(location, false, request).url()).isEqualTo(url);
    }

    /// The types are OPEN 3, REMOVE 13, MKDIR 14, RMDIR 15, STAT 17, RENAME 18, SYMLINK 20 and EXTENDED 200.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3   | /v/db/config                                     | 1  | true  | true
            3   | /v/db+2/data/00/ab-restic-temp-1                 | 42 | false | true
            3   | /v/db2/config                                    | 1  | false | false
            17  | /v                                               | 0  | true  | true
            14  | /v                                               | 0  | false | true
            13  | /v/db/locks/ab                                   | 0  | false | true
            13  | /v/db/../db2/config                              | 0  | false | false
            15  | /v                                               | 0  | false | false
            18  | /v/db/a /v/db/b                                  | 0  | false | true
            18  | /v/db2 /v/db/b                                   | 0  | false | false
            18  | /v/db/a                                          | 9  | false | false
            20  | /v/db/a /v/db/b                                  | 0  | false | false
            200 | posix-rename@openssh.com /v/db/a /v/db2/config   | 0  | false | false
            200 | hardlink@openssh.com /v/db/a /v/db/b             | 0  | false | false
            """)
    void anSftpPacketStaysInItsRepository(int type, String texts, int flags, boolean restores, boolean backsUp) {
        ByteBuffer fields = ByteBuffer.allocate(200).put((byte) type).putInt(7);
        for (String text : texts.split(" ", -1)) {
            fields.putInt(text.length()).put(text.getBytes(UTF_8));
        }
        byte[] packet = Arrays.copyOf(fields.putInt(flags).array(), fields.position());

        assertThat(new SftpFilter("/v//db", false).admits(packet)).isEqualTo(restores);
        assertThat(new SftpFilter("/v//db", true).admits(packet)).isEqualTo(backsUp);
    }
}
