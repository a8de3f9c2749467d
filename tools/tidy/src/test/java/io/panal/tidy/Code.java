package io.panal.tidy;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Path;
import java.util.List;

/// Provides the project's compiled classes to ArchUnit rules, imported once from the build output.
final class Code {
    /// The modules whose code is not generated. Generated code is exempt from the style rules.
    static final List<String> MODULES = List.of(
            "api",
            "core",
            "compose",
            "images",
            "kernel",
            "http",
            "gate",
            "network",
            "containers",
            "consensus",
            "volumes",
            "proxy",
            "builder",
            "manager",
            "node",
            "machines",
            "client",
            "cli",
            "simulator",
            "web",
            "program",
            "tidy");

    /// The modules whose code is generated from the `.proto` files of other projects.
    static final List<String> GENERATED = List.of("containerd", "buildkit");

    static final JavaClasses MAIN = read(MODULES, "classes");
    static final JavaClasses TESTS = read(MODULES, "test-classes");

    private Code() {}

    static JavaClasses read(List<String> modules, String kind) {
        return new ClassFileImporter()
                .importPaths(modules.stream()
                        .map(module -> Sources.folderOf(module).resolve(Path.of("target", kind)))
                        .filter(Sources::exists)
                        .toList());
    }
}
