package io.panal.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import io.panal.api.host.HostConfig;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests that the documentation of the Engine API's request fields matches the code.
class CompatibilityTest {
    @Test
    void theApiPageMatchesTheRequestRecords() throws IOException {
        Path page = Sources.ROOT.resolve("docs/reference/api.md");
        Path made = Sources.ROOT.resolve("tools/tidy/target/compatibility.md");
        Files.write(made, Compatibility.page());

        assertThat(Sources.exists(page) ? Sources.lines(page) : List.of())
                .as("docs/reference/api.md; to renew it: cp %s %s", made, page)
                .isEqualTo(Compatibility.page());
    }

    /// Verifies that other code reads every component of the request records. Otherwise a client's option would be
    /// accepted and silently dropped.
    @Test
    void everyFieldThatARequestMayHaveIsRead() {
        List<String> unread = new ArrayList<>();
        for (JavaClass type : Code.MAIN) {
            if (type.isRecord() && type.getPackageName().equals(HostConfig.class.getPackageName())) {
                for (RecordComponent component : type.reflect().getRecordComponents()) {
                    if (type.getMethod(component.getName()).getAccessesToSelf().stream()
                            .allMatch(access -> access.getOriginOwner().equals(type))) {
                        unread.add(type.getName() + "." + component.getName());
                    }
                }
            }
        }
        assertThat(unread).isEmpty();
    }
}
