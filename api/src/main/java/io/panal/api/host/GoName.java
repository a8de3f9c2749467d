package io.panal.api.host;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Specifies the Go type name under which a record appears in Docker's error messages about values of the wrong
/// type.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface GoName {
    /// Returns the qualified Go type name, such as `container.CreateRequest`.
    String value();
}
