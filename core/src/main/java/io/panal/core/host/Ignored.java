package io.panal.core.host;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Fields of a request that are accepted without any effect. So are fields that no record names, with a warning.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Repeatable(Ignored.All.class)
public @interface Ignored {
    /// The API's names.
    String[] fields();

    /// Why they are not needed, as a sentence without its full stop.
    String because();

    /// The docker client's option, if its user may expect an effect: the answer then contains a warning.
    String option() default "";

    /// For several of them on one record.
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    @interface All {
        Ignored[] value();
    }
}
