package io.panal.core.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.model.Network;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.TaskExtensions;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AllowedFieldsTest {
    /// The paths of a record's fields that are not allowed, in lower case.
    private static Stream<String> others(String path, Type type, Set<String> allowed) {
        List<String> known = allowed.stream()
                .map(own -> own.toLowerCase(Locale.ROOT)
                        .replace("_dir", "directory")
                        .replace("_", ""))
                .toList();
        if (known.contains(path)) {
            return Stream.empty();
        }
        if (type instanceof ParameterizedType outer) {
            return others(path, outer.getActualTypeArguments()[0], allowed);
        }
        return known.stream().noneMatch(own -> own.startsWith(path + "."))
                ? Stream.of(path.replaceFirst("^.(tasktemplate.(containerspec.)?)?", ""))
                : Stream.of(((Class<?>) type).getRecordComponents())
                        .flatMap(field -> others(
                                path + "." + field.getName().toLowerCase(Locale.ROOT),
                                field.getGenericType(),
                                allowed));
    }

    @Test
    void eachFieldIsAllowedOrKnownToBeRefused() {
        assertThat(Stream.of(
                                others("", ServiceSpec.class, AllowedFields.OF_SERVICE),
                                others("", TaskExtensions.class, AllowedFields.OF_EXTENSIONS),
                                others("", Network.NetworkSpec.class, AllowedFields.OF_NETWORK))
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
        "model.ServiceExtensions,SUBJECTS,''",
        "model.RouteLabels,NAMES,io.panal.https.",
        "model.ScalePolicy,KEYS,io.panal.scale.",
        "volume.VolumeSettings,BACKUP_KEYS,io.panal.backup.",
        "volume.VolumeSettings,VOLUME_KEYS,io.panal.volume."
    })
    void eachLabelThatIsReadIsKnown(String reader, String list, String prefix) throws ReflectiveOperationException {
        Field names = Class.forName("io.panal.core." + reader).getDeclaredField(list);
        names.setAccessible(true);
        Pattern allowed = reader.startsWith("volume") ? AllowedFields.VOLUME_LABELS : AllowedFields.SERVICE_LABELS;
        assertThat((List<?>) names.get(null))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(AllowedFields.forbidden(Map.of(prefix + name, ""), allowed))
                        .isEmpty());
        assertThat(AllowedFields.forbidden(Map.of("io.panal.new", ""), allowed)).isPresent();
    }
}
