package io.panal.tidy;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Enforces the project's naming conventions, and restricts which packages may print or exit the process.
class NamesTest {
    @ParameterizedTest
    @ValueSource(strings = {"\\w*Utils?", "\\w*Helpers?", "\\w*Impl", "\\w+Base", "Abstract\\w*"})
    void noClassIsNamedUtilHelperImplBaseOrAbstract(String pattern) {
        noClasses().should().haveNameMatching(".*[.$]" + pattern).check(Code.MAIN);
    }

    /// Verifies that no class has the suffix `Manager`. The word is reserved for the swarm's manager, the class
    /// `Manager`.
    @Test
    void noClassHasTheSuffixManager() {
        noClasses().should().haveNameMatching(".*[.$]\\w+Manager").check(Code.MAIN);
    }

    @Test
    void recordsHaveNoSetters() {
        noMethods()
                .that()
                .areDeclaredInClassesThat()
                .areRecords()
                .should()
                .haveNameMatching("set[A-Z].*")
                .check(Code.MAIN);
    }

    /// Verifies that no method is named `getX`. Methods that implement a library's interface must keep the
    /// library's name, and are exempt.
    @Test
    void noMethodHasThePrefixGet() {
        noMethods().that(areNamedByUs()).should().haveNameMatching("get[A-Z].*").check(Code.MAIN);
    }

    private static DescribedPredicate<JavaMethod> areNamedByUs() {
        return DescribedPredicate.describe(
                "are named by us",
                method -> Stream.concat(
                                method.getOwner().getAllRawSuperclasses().stream(),
                                method.getOwner().getAllRawInterfaces().stream())
                        .flatMap(above -> above.getMethods().stream())
                        .noneMatch(above -> above.getName().equals(method.getName())));
    }

    @Test
    void onlyTheCommandLinePrints() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.panal.cli..", "io.panal.program..")
                .should()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err")
                .check(Code.MAIN);
    }

    @Test
    void onlyTheProgramEndsTheProcess() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.panal.program..")
                .should()
                .callMethod(System.class, "exit", int.class)
                .check(Code.MAIN);
    }

    @Test
    void testClassesAreNotPublic() {
        classes().that().haveSimpleNameEndingWith("Test").should().notBePublic().check(Code.TESTS);
    }

    /// Verifies that enum constants are upper case. The formatter once wrapped a comment so that the last word
    /// became a constant.
    @Test
    void enumConstantsAreCapitals() {
        fields().that()
                .haveModifier(JavaModifier.ENUM)
                .should()
                .haveNameMatching("[A-Z0-9_]+")
                .check(Code.MAIN);
    }
}
