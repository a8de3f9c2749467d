package io.panal.api.host;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Describes how a record component maps to a query parameter of a request.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Parameter {
    /// Returns the query parameter's name; empty to use the component's name.
    String value() default "";

    /// Returns the first minor API version that has this parameter. As in dockerd, the parameter is ignored from
    /// older clients.
    int since() default 0;

    /// Returns the last minor API version that has this parameter.
    int until() default Integer.MAX_VALUE;

    /// Returns whether a list of strings is sent as a single JSON document, rather than by repeating the
    /// parameter.
    boolean json() default false;

    /// Returns the prefix of the error message for an invalid value.
    String errorPrefix() default "";
}
