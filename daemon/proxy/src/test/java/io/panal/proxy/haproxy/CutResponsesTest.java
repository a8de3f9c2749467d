package io.panal.proxy.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.testing.RequiresRoot;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a client of a real HAProxy with default settings notices a response that its task has cut off.
@ParameterizedClass(name = "HAProxy {0}")
@ValueSource(strings = {"of this host", "3.0"})
@Timeout(value = 90, threadMode = Timeout.ThreadMode.SAME_THREAD)
@RequiresRoot
class CutResponsesTest extends HaproxyHarness {
    private static Process application;

    @BeforeAll
    static void startApplication() throws Throwable {
        enterNamespace();
        application = new ProcessBuilder("node", "-e", """
                require('http').createServer((request, response) => {
                    const [, end, kind] = request.url.split('/');
                    const part = 'x'.repeat(kind === 'large' ? 3 << 20 : 2000);
                    response.setHeader('content-type', 'text/plain');
                    if (kind === 'sized') response.setHeader('content-length', 4000);
                    response.write(part, () => setTimeout(() => {
                        if (end === 'whole') response.end(part);
                        else if (end === 'close') request.socket.end();
                        else request.socket.resetAndDestroy();
                    }, 30));
                }).listen(8080, () => console.log('ready'))
                """).start();
        assertThat(application.inputReader().readLine()).isEqualTo("ready");
    }

    @AfterAll
    static void stopApplication() {
        application.destroyForcibly();
    }

    @BeforeEach
    void serveWithDefaults() throws Exception {
        alwaysPrefersHttp2 = false;
        serve("a.test:8080|compress=true");
    }

    /// Returns curl's exit status for each of the URLs, which share a connection where they can.
    private static String download(String options, String paths) throws IOException {
        return run(
                "curl -sk --cacert /dev/null -m 30 --connect-to ::127.0.0.1: -o /dev/null -w '%%{exitcode} ' %s 'https://a.test/%s'"
                        .formatted(options, paths));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--http2", "--http2 -d x", "--http2 --compressed", "--http1.1", "--http1.1 --compressed"})
    void aCutDownloadFails(String options) throws IOException {
        for (String kind : new String[] {"chunked", "large", "sized"}) {
            assertThat(download(options, "{whole,close,whole,reset}/" + kind))
                    .as(kind)
                    .matches("0 (18|56|92) 0 (18|56|92)");
        }
    }

    @Test
    void aClientOfGrpcGetsHttp2AndOthersOnlyWhereItIsSafe() throws IOException {
        String negotiate =
                "openssl s_client -connect 127.0.0.1:443 -servername a.test -alpn %s </dev/null 2>&1 | grep -a ^ALPN";
        String program = program().find().toString();
        boolean isSafe =
                run(program + " -cc 'version_atleast(3.0)' && echo yes").equals("yes");

        assertThat(run(negotiate.formatted("grpc-exp,h2"))).isEqualTo("ALPN protocol: h2");
        assertThat(run(negotiate.formatted("h2,http/1.1"))).isEqualTo("ALPN protocol: " + (isSafe ? "h2" : "http/1.1"));
    }
}
