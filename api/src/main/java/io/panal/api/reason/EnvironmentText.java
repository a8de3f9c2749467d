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
    NO_RELEASE_TO_PROMOTE(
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
            "el stack $1 no tiene ninguna ruta que puedas ver: `panal route ls` muestra las rutas");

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
