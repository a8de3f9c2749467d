package io.panal.builder.buildkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.builder.dockerfile.BuildException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the parsing of BuildKit's frontend options, and the rejection of unsupported options.
class FrontendOptionsTest {
    @ParameterizedTest(name = "{0}={1}")
    @CsvSource(delimiter = '|', textBlock = """
            requestid         | frontend.lint           | --call (frontend.lint) is not supported
            attest:provenance | mode=max                | the attestation --provenance is not supported
            hostname          | there                   | the build option hostname is not supported
            """)
    void anUnsupportedOptionIsRefusedByName(String name, String value, String reason) {
        assertThatThrownBy(() -> FrontendOptions.of(Map.of(name, value)))
                .isInstanceOf(BuildException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void containerOptionsAreMappedToClassicBuilderNames() throws BuildException {
        FrontendOptions options = FrontendOptions.of(Map.of(
                "add-hosts", "db=10.0.0.7,other=10.0.0.8", "ulimit", "nofile=1000:2000,nproc=10", "shm-size", "64"));

        assertThat(options.containerOptions())
                .containsEntry("extrahosts", "db:10.0.0.7,other:10.0.0.8")
                .containsEntry("shmsize", "64")
                .containsEntry(
                        "ulimits",
                        "[{\"Name\":\"nofile\",\"Soft\":1000,\"Hard\":2000},{\"Name\":\"nproc\",\"Soft\":10,\"Hard\":10}]");
    }
}
