package io.panal.api.reason;

/// The errors and warnings that only the page's compose editor has.
public enum EditorText implements ReasonKind {
    PAGE_HAS_NO_OTHER_FILES(
            "the page has no other files: write variables under `environment`, a config as `content` and a secret as `environment: VARIABLE`, or use `panal stack deploy`",
            "la página no tiene otros archivos: escribe las variables bajo `environment`, una configuración como `content` y un secreto como `environment: VARIABLE`, o usa `panal stack deploy`"),
    PAGE_READS_AS_COMPOSE(
            "the page reads it as compose does: to get Docker's result, edit the key, or use `panal stack deploy --read-as docker`",
            "la página lo lee como compose: para obtener el resultado de Docker, edita la clave, o usa `panal stack deploy --read-as docker`"),
    TOO_MANY_SERVICES_FOR_PAGE(
            "a stack with more than {} services is too large for the page: use `panal stack deploy`",
            "un stack con más de $1 servicios es demasiado grande para la página: usa `panal stack deploy`"),
    EXPANSION_TOO_LARGE_FOR_PAGE(
            "the file is too large for the page once its aliases, variables, `extends` and ranges of ports are written out: use `panal stack deploy`",
            "el archivo es demasiado grande para la página una vez desarrollados sus alias, variables, `extends` y rangos de puertos: usa `panal stack deploy`"),
    YAML_TOO_LARGE_FOR_PAGE(
            "the file is too large for the page: use `panal stack deploy`",
            "el archivo es demasiado grande para la página: usa `panal stack deploy`"),
    FILE_HAS_NO_SERVICES("the file has no services", "el archivo no tiene servicios"),
    PAGE_BUILDS_NO_IMAGES(
            "the page builds no images: set `image`, or use `panal stack deploy`",
            "la página no construye imágenes: pon `image`, o usa `panal stack deploy`"),
    VARIABLE_CONTAINS_SECRET(
            "the variable `{+}` contains the secret `{+}`, and the swarm keeps it in a config that others can read: make it a secret too",
            "la variable `$1` contiene el secreto `$2`, y el swarm la guarda en una configuración que otros pueden leer: conviértela también en un secreto"),
    STORED_VALUE_WINS(
            "the value of `{+}` is stored in the stack's settings, so the one here has no effect",
            "el valor de `$1` está guardado en los ajustes del stack, así que el de aquí no tiene efecto"),
    PAGE_HAS_NO_FILES("the page has no files", "la página no tiene archivos"),
    PAGE_HAS_NO_FOLDER(
            "only `panal stack deploy` has the folder of a compose file",
            "solo `panal stack deploy` tiene la carpeta de un archivo compose"),
    DEPLOYMENT_NOT_FOLLOWED(
            "the server could not follow the deployment: see its log",
            "el servidor no pudo seguir el despliegue: mira su registro"),
    VALUE_TOO_LONG_FOR_PAGE("the page takes {} characters at most", "la página acepta como mucho $1 caracteres");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    EditorText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
