package io.panal.api.host;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Declares a request field that Panal rejects as unsupported, with advice for the user. Docker either supports or
/// also rejects the field.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Repeatable(Refused.All.class)
public @interface Refused {
    /// Returns the JSON name of the unsupported field.
    String field();

    /// Returns the name for the error message: the Docker CLI option, or else the field's name.
    String option();

    /// Returns the advice that completes the error message "OPTION is not supported: ".
    String instead();

    /// Returns the harmless values that Panal accepts for an otherwise unsupported request field. The request's
    /// record needs a component for this field only if `inspect` must show the accepted value.
    String[] acceptedValues() default {};

    /// The container annotation that makes [Refused] repeatable.
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    @interface All {
        /// Returns the repeated [Refused] annotations of a record.
        Refused[] value();
    }
}
