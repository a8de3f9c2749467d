package io.panal.core.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Network;
import io.panal.api.model.ServiceExtensions;
import io.panal.api.model.ServiceHostOptions;
import io.panal.api.model.ServiceSpec;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies the allowlists of spec fields and labels that a deployer may set.
class AllowedFieldsTest {
    /// Returns the lower-case paths of all fields of a record type, nested fields included, that are not in
    /// `allowed`.
    private static Stream<String> forbiddenFields(String path, Type type, Set<String> allowed) {
        List<String> known = allowed.stream()
                .map(field -> field.toLowerCase(Locale.ROOT)
                        .replace("_dir", "directory")
                        .replace("_", ""))
                .toList();
        if (known.contains(path)) {
            return Stream.empty();
        }
        if (type instanceof ParameterizedType outer) {
            return forbiddenFields(path, outer.getActualTypeArguments()[0], allowed);
        }
        return known.stream().noneMatch(field -> field.startsWith(path + "."))
                ? Stream.of(path.replaceFirst("^.(tasktemplate.(containerspec.)?)?", ""))
                : Stream.of(((Class<?>) type).getRecordComponents())
                        .flatMap(field -> forbiddenFields(
                                path + "." + field.getName().toLowerCase(Locale.ROOT),
                                field.getGenericType(),
                                allowed));
    }

    @Test
    void eachFieldIsAllowedOrKnownToBeRefused() {
        assertThat(Stream.of(
                                forbiddenFields("", ServiceSpec.class, AllowedFields.SERVICE_FIELDS),
                                forbiddenFields("", ServiceHostOptions.class, AllowedFields.HOST_CONFIG_FIELDS)
                                        .map("host."::concat),
                                forbiddenFields("", ServiceExtensions.Hooks.class, AllowedFields.HOOK_FIELDS)
                                        .map("hooks."::concat),
                                forbiddenFields("", Network.NetworkSpec.class, AllowedFields.NETWORK_FIELDS))
                        .flatMap(paths -> paths))
                .containsExactlyInAnyOrder("""
                        privileges.credentialspec privileges.selinuxcontext privileges.seccomp.profile
                        privileges.apparmor.profile mounts.bindoptions mounts.volumeoptions.driverconfig.options
                        resources.reservations.genericresources networks.driveropts networks.driveropts
                        hooks.prestart.privileged hooks.poststart.privileged hooks.prestop.privileged
                        host.privileged host.devices host.devicerequests host.devicecgrouprules
                        host.pidmode host.ipcmode host.networkmode ingress ipam.options ipam.config configfrom
                        """.split("\\s+"));
    }

    @ParameterizedTest
    @CsvSource({
        "scale.max,true",
        "https.request-header.X,true",
        "backup.to,true",
        "https.client-limit,false",
        "new,false"
    })
    void theLabelTableDeterminesWhichLabelsADeployerMaySet(String name, boolean isAllowed) {
        assertThat(AllowedFields.findForbiddenLabel(Map.of("io.panal." + name, ""))
                        .isEmpty())
                .isEqualTo(isAllowed);
    }
}
