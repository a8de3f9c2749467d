package io.panal.core.engine;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.codec.Codec;
import io.panal.api.model.ContainerSpec;
import io.panal.api.request.Isolation;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies which isolation options in a service's container spec are accepted and which are rejected.
class ServiceIsolationTest {
    private static void check(String spec) {
        var bytes = "{'Image':'web',%s}".formatted(spec).replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        Isolation.check(Codec.JSON.read(bytes, ContainerSpec.class));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'Isolation':'hyperv' | invalid isolation (hyperv)",
                "'OomScoreAdj':2000 | range for oom score adj",
                "'Privileges':{'CredentialSpec':{'File':'a.json'}} | CredentialSpec is only for Windows containers",
                "'Privileges':{'SELinuxContext':{'Type':'web_t'}} | SELinuxContext is not supported",
                "'Privileges':{'Seccomp':{'Mode':'strict'}} | neither default, unconfined nor custom",
                "'Privileges':{'Seccomp':{'Mode':'custom'}} | mode custom needs a profile",
                "'Privileges':{'Seccomp':{'Mode':'custom','Profile':'{}'}} | not in base 64",
                "'Privileges':{'AppArmor':{'Mode':'web'}} | neither default nor disabled",
            })
    void unsupportedIsolationOptionsAreRejected(String spec, String text) {
        assertThatThrownBy(() -> check(spec)).hasMessageContaining(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'Isolation':'default','OomScoreAdj':-500",
                "'Privileges':{'CredentialSpec':null,'SELinuxContext':null,'NoNewPrivileges':true}",
                "'Privileges':{'SELinuxContext':{'Disable':true},'AppArmor':{'Mode':'disabled'}}",
                "'Privileges':{'Seccomp':{'Mode':'custom','Profile':'e30='}}"
            })
    void supportedIsolationOptionsAreAccepted(String spec) {
        assertThatCode(() -> check(spec)).doesNotThrowAnyException();
    }
}
