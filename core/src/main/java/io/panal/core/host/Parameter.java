package io.panal.core.host;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// How a record's component appears in a request's query.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Parameter {
    /// The API's name; empty for the component's own name.
    String value() default "";

    /// The first minor version of API 1 with this parameter. As in dockerd, it is ignored from older clients.
    int since() default 0;

    /// The last minor version with this parameter.
    int until() default Integer.MAX_VALUE;

    /// Whether its value is one JSON document, although the component is a list of texts.
    boolean json() default false;

    /// The beginning of the error message for an invalid value.
    String errorPrefix() default "";
}
