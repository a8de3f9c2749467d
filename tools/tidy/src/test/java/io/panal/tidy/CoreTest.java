package io.panal.tidy;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.syntax.elements.GivenClassesConjunction;
import java.time.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Enforces that the modules `api`, `core` and `compose` are deterministic: no IO or threads, time and randomness
/// only as inputs, and no collections with unspecified iteration order.
class CoreTest {
    private static GivenClassesConjunction noClassOfCore() {
        return noClasses().that().resideInAnyPackage("io.panal.api..", "io.panal.core..", "io.panal.compose..");
    }

    @Test
    void coreTouchesNoFileSocketThreadOrLog() {
        noClassOfCore()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "java.io..",
                        "java.net..",
                        "java.nio.file..",
                        "java.nio.channels..",
                        "java.util.concurrent..",
                        "java.util.logging..")
                .orShould()
                .dependOnClassesThat()
                // An HMAC depends only on its input.
                .haveNameMatching("javax\\.(?!crypto\\.(Mac|spec\\.SecretKeySpec)$).*")
                .check(Code.MAIN);
        noClassOfCore()
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.lang.Thread")
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching("java\\.lang\\.System\\$Logger.*")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.lang.ProcessBuilder")
                .check(Code.MAIN);
    }

    @Test
    void coreUsesNoClockAndNoRandomGenerator() {
        noClassOfCore()
                .should()
                .dependOnClassesThat()
                .areAssignableTo(Clock.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Random.class)
                .orShould()
                .callMethod(UUID.class, "randomUUID")
                .check(Code.MAIN);
    }

    @ParameterizedTest(name = "{0}.{1}")
    @CsvSource({
        "java.time.Instant, now",
        "java.time.LocalDateTime, now",
        "java.time.ZonedDateTime, now",
        "java.lang.System, currentTimeMillis",
        "java.lang.System, nanoTime",
        "java.lang.System, getenv",
        "java.lang.System, getProperty",
        "java.lang.Math, random"
    })
    void coreReadsNeitherSystemTimeNorEnvironment(String owner, String method) {
        noClassOfCore().should().callMethodWhere(isCallTo(owner, method, 0)).check(Code.MAIN);
    }

    @Test
    void coreUsesNoMapOrSetWithUnspecifiedOrder() {
        noClassOfCore()
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName(HashMap.class.getName())
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName(HashSet.class.getName())
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName(IdentityHashMap.class.getName())
                .check(Code.MAIN);
    }

    /// Verifies that core calls no factory, collector or parallel stream with unspecified order. `Set.of(a)` and
    /// `Map.of(k, v)` are allowed, because a single element has a fixed order.
    @ParameterizedTest(name = "{0}.{1} with {2} arguments or more")
    @CsvSource({
        "java.util.Set, of, 2",
        "java.util.Set, copyOf, 0",
        "java.util.Map, of, 4",
        "java.util.Map, ofEntries, 0",
        "java.util.Map, copyOf, 0",
        "java.util.stream.Collectors, toSet, 0",
        "java.util.stream.Collectors, toMap, 0",
        "java.util.stream.Collectors, toUnmodifiableSet, 0",
        "java.util.stream.Collectors, toUnmodifiableMap, 0",
        "java.util.Collection, parallelStream, 0",
        "java.util.stream.BaseStream, parallel, 0"
    })
    void coreCreatesNoCollectionWithUnspecifiedOrder(String owner, String method, int arguments) {
        noClassOfCore()
                .should()
                .callMethodWhere(isCallTo(owner, method, arguments))
                .check(Code.MAIN);
    }

    private static DescribedPredicate<JavaCall<?>> isCallTo(String owner, String method, int arguments) {
        return DescribedPredicate.describe(
                "the target is %s.%s".formatted(owner, method),
                call -> call.getTargetOwner().getName().equals(owner)
                        && call.getName().equals(method)
                        && call.getTarget().getRawParameterTypes().size() >= arguments);
    }

    @Test
    void coreNeedsNoLocks() {
        noMethods()
                .that()
                .areDeclaredInClassesThat()
                .resideInAnyPackage("io.panal.api..", "io.panal.core..")
                .should()
                .haveModifier(JavaModifier.SYNCHRONIZED)
                .check(Code.MAIN);
    }
}
