package io.panal.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.panal.containers.specification.Volumes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Enforces that untrusted files, such as the files of containers and images, are accessed only in the way that
/// `design/daemon.md#untrusted-files` describes.
///
/// The allow lists are compared exactly, so an obsolete exception fails the test.
class UntrustedFilesTest {
    /// A regex for the JDK methods that walk a directory tree by path, and can therefore be redirected by a
    /// swapped-in symlink.
    private static final String TREE_WALK_METHODS = "Files\\.(walk|walkFileTree|find)|File\\.list(Files)?";

    /// A regex for the methods that open a path regardless of the file type, such as a symlink's target, a FIFO or
    /// a device. Some of the methods also read without a size limit.
    private static final String OPEN_BY_NAME_METHODS = TREE_WALK_METHODS
            + "|Files\\.(new[A-Z]\\w+|read(AllBytes|AllLines|String)|lines|list|write\\w*|copy|mismatch|setLastModifiedTime)"
            + "|Directories\\.\\w+"
            + "|(Asynchronous)?FileChannel\\.open|(File(Input|Output)Stream|File(Reader|Writer)|RandomAccessFile)\\.<init>";

    /// A regex for the methods whose callers handle untrusted paths, or run under an untrusted root directory.
    private static final String UNTRUSTED_PATH_METHODS =
            "PrivateRoot\\.\\w+|FileHandle\\.\\w+|FileArchive\\.\\w+|Volume\\.data"
                    + "|ContainerFiles\\.(accessFiles|accessImageFiles|accessLayerFiles|accessWritableLayer)|LayerFiles\\.layers|WritableLayer\\.(upper|lower)"
                    + "|Accounts\\.readFromRoot|ImagePaths\\.\\w+|Machines\\.root|MachineFolder\\.(upper|data)";

    private static final Pattern SHARED_PLACE =
            Pattern.compile("\"/proc\\b.*[\"/]root[\"/]|Path\\.of\\(\"(/dev/shm|/tmp|/var/tmp)\\b");

    /// Verifies that no rename has silently taken a method out of the rule.
    @Test
    void everyListedSourceOfUntrustedPathsExists() {
        List<String> methods = Code.MAIN.stream()
                .flatMap(type -> type.getMethods().stream())
                .map(method -> method.getOwner().getSimpleName() + "." + method.getName())
                .toList();
        var patterns = Pattern.compile("(\\w+\\\\\\.)(\\(.*?\\)|[^|]+)")
                .matcher(UNTRUSTED_PATH_METHODS)
                .results()
                .flatMap(
                        entry -> Stream.of(entry.group(2).replaceAll("[()]", "").split("\\|"))
                                .map(name -> Pattern.compile(entry.group(1) + name)));

        assertThat(patterns).isNotEmpty().allMatch(pattern -> methods.stream().anyMatch(pattern.asMatchPredicate()));
    }

    @Test
    void onlyTrustedTreesAreWalkedByPath() {
        assertThat(callers(Code.MAIN.stream(), TREE_WALK_METHODS).stream()
                        .map(caller -> caller.split("\\.", 2)[0])
                        .distinct())
                .containsExactlyInAnyOrder(
                        "AddressProbe", // the administrator's /etc/keepalived
                        "TraefikMounts", // the administrator's configuration of Traefik
                        "HostFeatures",
                        "Cgroups",
                        "SecurityPlan", // the host's /dev and /sys
                        "LocalArchives", // the user's own files
                        "PackageStep", // a copy of the JDK
                        "RegistryStorage", // names that the registry has checked
                        "RootDirectory", // Debian's signed packages
                        "PageFiles",
                        "CourseFolder"); // the administrator's pages
    }

    @Test
    void classesWithUntrustedPathsOpenNoFileByName() {
        assertThat(findUnsafeOpens(Code.MAIN))
                .containsExactlyInAnyOrder(
                        "FileArchive.unpack", // creates a new file, and fails if the name exists
                        "StepImages.isEmpty", // the container has ended
                        "VolumeCopy.isEmpty", // the volume's own directory, which no container can replace
                        "Volumes.hasFiles", // the same
                        "InheritanceMark.hasFiles", // the same
                        "VolumeSeeds.isVacant", // the same
                        "InheritedCopy.restoreTime", // the same
                        "VolumeSeeds.createInside", // a copy that no container has, after a check for links
                        "DataProbes.contentOf", // lists a held handle, or a bind's source
                        "WritableLayer.listInImage", // lists a held handle
                        "Bundle.readOnlyPaths", // lists the host's /proc/sys
                        "DiskWrites.read", // the host's /sys
                        "DiskWrites.set", // the same
                        "DiskWrites.removeUnusedInstances", // the same
                        // The daemon's own files:
                        "Journal.replay",
                        "DiskWrites.probe",
                        "InheritedCopy.markUnsaved",
                        "InheritedCopy.runCopy",
                        "KeptBlocks.index",
                        "KeptBlocks.offer",
                        "KeptBlocks.unpack",
                        "ChecksumStore.retain",
                        "ChecksumStore.open",
                        "StepImages.exportFiles",
                        "HostMounts.countMounts",
                        "Exports.exportFiles",
                        "Git.readTruncated",
                        "Repositories.write",
                        "Volumes.hasData",
                        "Volumes.list",
                        "Volumes.read");
    }

    @Test
    void onlyListedClassesUseProcRootOrWorldWritableDirectories() {
        assertThat(Sources.filesEndingWith(".java").stream()
                        .filter(source -> source.toString().contains("/src/main/"))
                        .filter(source -> Sources.lines(source).stream().anyMatch(SHARED_PLACE.asPredicate()))
                        .map(source -> source.getFileName().toString()))
                .containsExactlyInAnyOrder(
                        "Accounts.java",
                        "LocalHost.java", // for FileHandle.inside
                        "TestNode.java", // reaches the socket of a daemon that the self-test has started
                        "Machines.java", // for FileHandle.inside
                        "MountTargets.java", // compares a target in a container with /dev/shm
                        "SharedNamespaces.java"); // mounts /dev/shm for --ipc host
    }

    @Test
    void theRulesFindAnOffender() {
        JavaClasses offender = new ClassFileImporter().importClasses(Offender.class);

        assertThat(findUnsafeOpens(offender)).containsExactly("Offender.read", "Offender.walk");
        assertThat(callers(offender.stream(), TREE_WALK_METHODS)).containsExactly("Offender.walk");
    }

    static final class Offender {
        private Offender() {}

        static String read(Volumes.Volume volume) throws IOException {
            return Files.readString(volume.data().resolve("name"));
        }

        static List<Stream<Path>> walk(Path tree) throws IOException {
            return List.of(Files.walk(tree));
        }
    }

    /// Returns the methods that open a file by name in a class that handles untrusted paths. Nested classes count
    /// as part of the outermost class.
    private static Set<String> findUnsafeOpens(JavaClasses classes) {
        Set<String> exposed = classes.stream()
                .filter(type ->
                        !callers(Stream.of(type), UNTRUSTED_PATH_METHODS).isEmpty())
                .map(UntrustedFilesTest::outermost)
                .collect(Collectors.toSet());
        return callers(classes.stream().filter(type -> exposed.contains(outermost(type))), OPEN_BY_NAME_METHODS);
    }

    private static String outermost(JavaClass type) {
        return type.getName().split("\\$", 2)[0];
    }

    /// Returns the methods that call or reference a method whose `Class.name` matches the regex `called`.
    private static Set<String> callers(Stream<JavaClass> classes, String called) {
        var isCalled = Pattern.compile(called).asMatchPredicate();
        return classes.flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access -> isCalled.test(access.getTargetOwner().getSimpleName() + "." + access.getName()))
                .map(UntrustedFilesTest::origin)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String origin(JavaAccess<?> access) {
        return access.getOriginOwner().getSimpleName() + "."
                + access.getOrigin().getName();
    }
}
