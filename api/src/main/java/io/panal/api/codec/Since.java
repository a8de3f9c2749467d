package io.panal.api.codec;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Declares the Panal version that introduced a serialized record component, or a case of a sealed type.
///
/// Older swarm members would ignore the element, and so diverge from newer members. The leader therefore rejects
/// commands that need the element while the swarm has older members; see [Release#neededBy].
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface Since {
    /// Returns the version that introduced the annotated element, such as `0.4.0`.
    String value();
}
