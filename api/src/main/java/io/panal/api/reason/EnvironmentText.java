package io.panal.api.reason;

/// The refusals of changes to a stack's stored settings, of promotions and of maintenance.
public enum EnvironmentText implements ReasonKind {
    NO_STORED_VARIABLE(
            "stack {} has no stored variable {}: `panal env ls` lists them",
            "el stack $1 no tiene guardada la variable $2: `panal env ls` las muestra"),
    STACK_LACKS_SERVICE("stack {} has no service {}: it has {+}", "el stack $1 no tiene el servicio $2: tiene $3"),
    NO_SERVICE_FOR_VARIABLE(
            "no service of stack {} uses {} or has `build`: name the services that get it (--service)",
            "ningún servicio del stack $1 usa $2 ni tiene `build`: elige los servicios que la reciben"),
    SETTINGS_CHANGED_MEANWHILE(
            "another client has just changed the {} of stack {}: try again",
            "otro cliente acaba de cambiar un ajuste ($1) del stack $2: inténtalo de nuevo"),
    STACK_LACKS_RELEASE(
            "stack {1} has no release {2}: `panal stack history {1}` lists its releases",
            "el stack $1 no tiene la versión $2: `panal stack history $1` muestra sus versiones"),
    PROMOTED_RELEASE_UNPROVEN(
            "release {2} of {1} has not succeeded ({3+}): wait for it or repair it, or choose one of `panal stack history {1}` with --release",
            "la versión $2 de $1 no ha terminado bien ($3): espérala o repárala, o elige otra de `panal stack history $1`"),
    PROMOTED_RELEASE_LACKS_SERVICE(
            "release {} of {} has no service {}, so nothing has built its image: deploy it there first",
            "la versión $1 de $2 no tiene el servicio $3, así que nada ha construido su imagen: despliégalo antes allí"),
    NO_VISIBLE_ROUTE(
            "stack {} has no route that you may see: `panal route ls` lists the routes",
            "el stack $1 no tiene ninguna ruta que puedas ver: `panal route ls` muestra las rutas"),
    STACK_IS_EMPTY("nothing found in stack: {}", "no se encontró nada en el stack: $1"),
    INVALID_STORED_NAME(
            "a variable's name has letters, digits and `_`, and does not begin with a digit or COMPOSE_",
            "el nombre de una variable tiene letras, dígitos y `_`, y no empieza por un dígito ni por COMPOSE_"),
    PROMOTED_TO_ITSELF("stack {} cannot be promoted to itself", "el stack $1 no se puede promover a sí mismo"),
    EMPTY_STORED_SECRET("a secret cannot be empty", "un secreto no puede estar vacío"),
    STACK_LACKS_SECRET("stack {} has no secret {}", "el stack $1 no tiene el secreto $2"),
    PROMOTION_KEEPS_IMAGE(
            "{} runs {}, as its files say; {} has {}", "$1 ejecuta $2, como dicen sus archivos; $3 tiene $4"),
    PATCH_INCOMPLETE("not all services have the change: {*}", "no todos los servicios tienen el cambio: $1"),
    REPEAT_PATCH("Repeat it, or deploy the stack.", "Repítelo, o despliega el stack.");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    EnvironmentText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
