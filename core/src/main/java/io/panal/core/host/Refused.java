package io.panal.core.host;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// A field of a request that Docker honours or refuses, and Panal does not support; with advice for the user.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Repeatable(Refused.All.class)
public @interface Refused {
    /// The API's name.
    String field();

    /// The name that users know: an option of the docker client, or the field itself.
    String option();

    /// What to do instead, as the rest of a sentence.
    String instead();

    /// Values that change nothing and are therefore accepted. The record has a component for them if `inspect`
    /// shows them.
    String[] acceptedValues() default {};

    /// For several of them on one record.
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    @interface All {
        Refused[] value();
    }
}
