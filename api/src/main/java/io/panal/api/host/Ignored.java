package io.panal.api.host;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Declares fields of a request record that are accepted but have no effect. Unknown fields are also accepted,
/// with a warning.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Repeatable(Ignored.All.class)
public @interface Ignored {
    /// Returns the JSON names of the ignored fields.
    String[] fields();

    /// Returns the reason why the fields are not needed, as a sentence without a full stop.
    String because();

    /// Returns the Docker CLI option to name in a warning, if users may expect an effect; empty to ignore the
    /// fields silently.
    String option() default "";

    /// The container annotation that makes [Ignored] repeatable.
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    @interface All {
        /// Returns the repeated [Ignored] annotations of a record.
        Ignored[] value();
    }
}
