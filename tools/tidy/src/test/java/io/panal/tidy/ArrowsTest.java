package io.panal.tidy;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Enforces the allowed dependencies between modules and packages.
class ArrowsTest {
    @ParameterizedTest(name = "{0} knows {1}")
    @CsvSource(delimiter = '|', textBlock = """
            api        |
            core       | api
            containerd |
            buildkit   |
            kernel     |
            machines   | api kernel
            compose    | api
            http       | api kernel
            images     | api kernel http
            gate       | api core kernel http
            network    | api core kernel
            containers | api core images kernel containerd
            consensus  | api core kernel
            volumes    | api core images kernel http gate containers
            proxy      | api core images kernel network consensus
            builder    | api core images kernel http containers buildkit
            manager    | api core images kernel http gate containers consensus proxy
            node       | api core images kernel http gate network containers consensus volumes proxy builder manager
            client     | api compose kernel
            cli        | api compose kernel images machines client
            simulator  | api core client cli
            web        | api compose images kernel http machines client
            program    | api core compose images kernel http network containers consensus node machines client cli simulator web containerd buildkit
            """)
    void aModuleDependsOnlyOnItsAllowedModules(String module, String known) {
        List<String> allowed = new ArrayList<>(known == null ? List.of() : Arrays.asList(known.split(" ")));
        allowed.add(module);
        boolean isGenerated = Code.GENERATED.contains(module);
        List<String> others = Stream.concat(Code.MODULES.stream(), Code.GENERATED.stream())
                .filter(other -> !allowed.contains(other))
                .map(other -> "io.panal." + other + ".")
                .toList();
        // ArchUnit's patterns of packages would cost a regular expression for each dependency and module.

        noClasses()
                .that()
                .resideInAPackage("io.panal." + module + "..")
                .should()
                .dependOnClassesThat(DescribedPredicate.describe(
                        "are in " + others,
                        (JavaClass used) -> others.stream()
                                .anyMatch(used.getBaseComponentType().getName()::startsWith)))
                .check(isGenerated ? Code.read(List.of(module), "classes") : Code.MAIN);
    }

    /// Verifies that the launcher's class path for CLI commands contains every module that the commands use. Most
    /// tests would miss a gap, because the test process has every jar.
    @Test
    void theLaunchersCliClassPathHasEveryRequiredModule() {
        String path = Sources.lines(Sources.ROOT.resolve("panal")).stream()
                .filter(line -> line.strip().startsWith("cli_path="))
                .findFirst()
                .orElseThrow();
        var used = Code.MAIN.stream()
                .filter(type -> path.contains(
                        "/panal-%s.jar".formatted(type.getPackageName().split("\\.")[2])))
                .filter(type -> !type.getPackageName().startsWith("io.panal.program"))
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .map(dependency -> dependency.getTargetClass().getPackageName())
                .filter(name -> name.startsWith("io.panal."))
                .map(name -> "/panal-%s.jar".formatted(name.split("\\.")[2]))
                .collect(Collectors.toSet());

        assertThat(path).contains(used);
    }

    @Test
    void theHostAndWorkPackagesDoNotDependOnHttp() {
        noClasses()
                .that()
                .resideInAnyPackage("io.panal.node.host..", "io.panal.node.work..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.panal.http..")
                .check(Code.MAIN);
    }

    @Test
    void onlyTheDaemonDependsOnTheEnginePackages() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.panal.node", "io.panal.node.engine..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.panal.node.engine..")
                .check(Code.MAIN);
    }

    @Test
    void everyModuleHasCode() {
        for (String module : Code.MODULES) {
            assertThat(Sources.folderOf(module)).isDirectory();
        }
        assertThat(Code.MAIN.stream().map(type -> type.getPackageName().split("\\.")[2]))
                .containsAll(Code.MODULES.subList(0, Code.MODULES.size() - 1));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "api",
        "core",
        "core.manager",
        "compose",
        "images",
        "kernel",
        "network",
        "containers",
        "consensus",
        "volumes",
        "proxy",
        "builder",
        "manager",
        "node",
        "node.engine",
        "machines",
        "client",
        "cli",
        "web"
    })
    void packagesHaveNoDependencyCycles(String part) {
        slices().matching("io.panal." + part + ".(*)..")
                .should()
                .beFreeOfCycles()
                .check(Code.MAIN);
    }
}
