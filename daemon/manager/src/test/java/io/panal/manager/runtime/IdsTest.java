package io.panal.manager.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.consensus.identity.SigningRequest;
import java.security.KeyPair;
import org.junit.jupiter.api.Test;

/// Tests the generation of random IDs and of IDs derived from a public key.
class IdsTest {
    @Test
    void theSameKeyGivesTheSameId() {
        KeyPair key = SigningRequest.newKey();
        String id = Ids.of(key.getPublic());
        assertThat(id).matches("[0-9a-z]{25}").isEqualTo(Ids.of(key.getPublic()));
        assertThat(Ids.of(SigningRequest.newKey().getPublic())).isNotEqualTo(id);
    }

    @Test
    void newIdsDiffer() {
        assertThat(Ids.generate()).matches("[0-9a-z]{25}").isNotEqualTo(Ids.generate());
    }
}
