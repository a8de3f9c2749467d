package io.panal.api.reason;

/// The errors and warnings about the syntax and the variables of compose files.
public enum ComposeText implements ReasonKind {
    // Files
    NO_COMPOSE_FILE("there is no {+} here or above", "no hay ningún $1 aquí ni más arriba"),
    NO_SUCH_FILE("there is no file `{+}`", "no existe el archivo `$1`"),
    FILE_IS_REMOTE("`{+}` is not on this machine; fetch it first", "`$1` no está en esta máquina; descárgalo primero"),
    FILE_OVER_LIMIT("`{+}` has {} MB; the limit is {} MB", "`$1` tiene $2 MB; el límite es $3 MB"),
    FILE_UNREADABLE("could not read `{+}`: {*}", "no se pudo leer `$1`: $2"),
    TOO_MANY_INCLUDES("more than {} files are included", "se incluyen más de $1 archivos"),
    INCLUDE_CYCLE("files include each other: {+} -> {}", "los archivos se incluyen entre sí: $1 -> $2"),
    INCLUDES_TOO_DEEP("includes are nested too deep: {+} -> {}", "las inclusiones se anidan demasiado: $1 -> $2"),
    NO_SUCH_ENVIRONMENT(
            "there is no environment {1}: it needs a file compose.{1}.yaml or .env.{1} beside this one",
            "no existe el entorno $1: necesita un archivo compose.$1.yaml o .env.$1 junto a este"),
    INVALID_PROJECT_NAME(
            "`{+}` is not a valid project name, which consists of letters from a to z, digits, `_` and `-`",
            "`$1` no es un nombre de proyecto válido, que consta de letras de la a a la z, dígitos, `_` y `-`"),

    // Encrypted files
    ONLY_DEPLOY_DECRYPTS(
            "only `panal stack deploy` decrypts, with the keys of its user",
            "solo `panal stack deploy` descifra, con las claves de su usuario"),
    KEEP_ENCRYPTED(
            "if the container decrypts it, add `x-sops: keep` beside its path",
            "si lo descifra el contenedor, añade `x-sops: keep` junto a su ruta"),
    WRONG_SOPS_FORMAT(
            "its format is {}: encrypt lines of NAME=value as dotenv or binary",
            "su formato es $1: cifra las líneas NOMBRE=valor como dotenv o binary"),
    FILE_ENCRYPTED("`{+}` is encrypted with sops, and {*}", "`$1` está cifrado con sops, y $2"),
    COMPOSE_FILE_ENCRYPTED(
            "`{+}` is encrypted with sops: keep it plain, and move its passwords to an encrypted secret, `env_file` or `.env`",
            "`$1` está cifrado con sops: déjalo sin cifrar, y pasa sus contraseñas a un secreto, `env_file` o `.env` cifrado"),
    INVALID_DECRYPTED_LINE(
            "this line is not valid after decryption: write it as NAME='value'",
            "esta línea no es válida tras descifrarla: escríbela como NOMBRE='valor'"),

    // YAML
    NOT_YAML("is not YAML: {\"}", "no es YAML: $1"),
    NOT_YAML_AT_ALIAS(
            "is not YAML: {\"}; a value that begins with `*` needs quotes",
            "no es YAML: $1; un valor que empieza por `*` necesita comillas"),
    MUST_BEGIN_WITH_KEY("must begin with a key, such as `services:`", "debe empezar por una clave, como `services:`"),
    NO_SUCH_ANCHOR("there is no anchor `&{}` before this", "no hay ningún ancla `&$1` antes de esto"),
    VALUES_TOO_DEEP("values are nested deeper than {} levels", "los valores se anidan en más de $1 niveles"),
    TOO_MANY_VALUES(
            "there are more than {} values, with aliases written out",
            "hay más de $1 valores, con los alias desarrollados"),
    TOO_MANY_EXTENDED_VALUES(
            "there are more than {} values, including extended services",
            "hay más de $1 valores, contando los servicios extendidos"),
    TAG_IN_LIST(
            "`!reset` and `!override` only work at keys, not inside a list",
            "`!reset` y `!override` solo funcionan en claves, no dentro de una lista"),
    KEY_MUST_BE_TEXT("a key must be a text", "una clave debe ser un texto"),
    DUPLICATE_KEY("the key `{+}` already exists in line {}", "la clave `$1` ya existe en la línea $2"),
    MERGE_NEEDS_MAPPING("`<<` needs a mapping, or a list of mappings", "`<<` necesita un mapa, o una lista de mapas"),
    UNKNOWN_TAG(
            "the tag `{+}` is unknown; use `!reset` or `!override`",
            "la etiqueta `$1` es desconocida; usa `!reset` u `!override`"),

    // Variables
    VARIABLES_TOO_LONG(
            "the values have more than {} characters after variables are replaced",
            "los valores tienen más de $1 caracteres tras sustituir las variables"),
    INVALID_VARIABLE_NAME("`{+}` is not a valid name for a variable", "`$1` no es un nombre válido para una variable"),
    QUOTE_NOT_CLOSED("no {} closes the value of `{+}`", "ninguna $1 cierra el valor de `$2`"),
    TEXT_AFTER_VALUE(
            "there is an unexpected `{+}` after the value of `{+}`", "hay un `$1` inesperado tras el valor de `$2`"),
    DOLLAR_NAMES_NOTHING(
            "a `$` names a variable that is not set and counts as empty: put the value in single quotes",
            "un `$` nombra una variable que no está definida y cuenta como vacía: pon el valor entre comillas simples"),
    VARIABLE_COUNTS_AS_EMPTY(
            "the variable `{+}` is not set; it counts as empty",
            "la variable `$1` no está definida; cuenta como vacía"),
    FILE_VALUES_TOO_LONG(
            "the file's values are too long after variables are replaced",
            "los valores del archivo son demasiado largos tras sustituir las variables"),
    VARIABLES_TOO_DEEP("variables are nested deeper than {} levels", "las variables se anidan en más de $1 niveles"),
    VALUE_TOO_LONG(
            "has more than {} characters after variables are replaced",
            "tiene más de $1 caracteres tras sustituir las variables"),
    NEEDS_VARIABLE("needs the variable `{}`", "necesita la variable `$1`"),
    NEEDS_VARIABLE_BECAUSE("needs the variable `{}`: {\"}", "necesita la variable `$1`: $2"),
    BRACE_NOT_CLOSED("no `}` closes `{+}`", "ninguna `}` cierra `$1`"),
    NOT_A_VARIABLE(
            "`{+}` is not a variable; write `$$` for a dollar sign",
            "`$1` no es una variable; escribe `$$` para un signo de dólar"),

    // Keys and values
    MUST_BE("must be {*}", "debe ser $1"),
    MUST_BE_NOT("must be {*}, not `{+}`", "debe ser $1, no `$2`"),
    MUST_BE_ONE_OF("must be one of `{+}`, not `{+}`", "debe ser uno de `$1`, no `$2`"),
    OLD_BOOLEAN(
            "`{+}` counts as `{+}`; today's YAML has `true` and `false` only",
            "`$1` cuenta como `$2`; el YAML actual solo tiene `true` y `false`"),
    DECIMAL_MODE(
            "`{1+}` is decimal, which is {2}; write `0{1+}` for octal",
            "`$1` es decimal, que equivale a $2; escribe `0$1` para octal"),
    NEEDS_KEYS("must have keys of its own, such as `{}:`", "debe tener sus propias claves, como `$1:`"),
    NOT_IN_SPECIFICATION("is not a key of the specification", "no es una clave de la especificación"),
    DID_YOU_MEAN_KEY("did you mean `{+}`?", "¿querías decir `$1`?"),
    NEEDS_NAMES_AND_VALUES(
            "must be names with their values, as in `a: b`", "deben ser nombres con sus valores, como en `a: b`"),
    NEEDS_LIST("must be a list", "debe ser una lista"),
    VALUE_IS_EMPTY("is empty", "está vacío"),
    LACKS_KEY("lacks the key `{+}`", "le falta la clave `$1`"),
    OPEN_QUOTE("has a quote that is not closed", "tiene una comilla sin cerrar"),
    COUNTS_AS("`{+}` counts as `{+}`", "`$1` cuenta como `$2`"),
    NEEDS_MOUNT_FORM(
            "must be `SOURCE:TARGET:OPTIONS` with a target that begins with `/`",
            "debe ser `SOURCE:TARGET:OPTIONS` con un destino que empiece por `/`"),
    UNKNOWN_MOUNT_OPTION(
            "`{+}` is not an option of volumes, and has no effect: remove it, or write `ro` or `rw`",
            "`$1` no es una opción de los volúmenes, y no tiene efecto: quítala, o escribe `ro` o `rw`"),
    NEEDS_DEVICE_FORM("must be `SOURCE:TARGET:PERMISSIONS`", "debe ser `SOURCE:TARGET:PERMISSIONS`"),
    NO_PORT_NUMBER("`{+}` is not a port from 0 to 65535", "`$1` no es un puerto de 0 a 65535"),
    RANGES_DIFFER("the ranges `{+}` and `{+}` differ in length", "los rangos `$1` y `$2` tienen distinta longitud"),
    NEEDS_ASSIGNMENT(
            "must be a text: write `- NAME=VALUE`, or `NAME: VALUE` without the hyphen",
            "debe ser un texto: escribe `- NAME=VALUE`, o `NAME: VALUE` sin el guion"),
    NEEDS_HOST_AND_ADDRESS(
            "must be a name and its address, as in `db=10.0.0.1`",
            "debe ser un nombre y su dirección, como en `db=10.0.0.1`"),
    A_TEXT("a text", "un texto"),
    A_TEXT_OR_NOTHING(
            "a text, or nothing for the value from the environment",
            "un texto, o nada para tomar el valor del entorno"),
    A_BOOLEAN("`true` or `false`", "`true` o `false`"),
    A_COUNT("a whole number or `all`", "un número entero o `all`"),
    A_DECIMAL("a number, as in `0.5`", "un número, como en `0.5`"),
    A_SIZE("a size, as in `64m`", "un tamaño, como en `64m`"),
    A_TIME_WITH_UNIT("a time with its unit, as in `1m30s`", "un tiempo con su unidad, como en `1m30s`"),
    OCTAL_PERMISSIONS("permissions in octal, as in `0440`", "permisos en octal, como en `0440`"),
    A_PORT_OR_ZERO("a port from 0 to 65535", "un puerto de 0 a 65535"),
    A_PORT_OR_RANGE("a port, or a range as in `8080-8090`", "un puerto, o un rango como en `8080-8090`"),
    A_LONGER_NAME(
            "a name of two or more letters, digits, `_`, `.` and `-`",
            "un nombre de dos o más letras, dígitos, `_`, `.` y `-`"),
    A_PROJECT_PATH("a path, from the folder of the project", "una ruta, desde la carpeta del proyecto"),
    A_PATH_OR_ADDRESS("a path or an address", "una ruta o una dirección"),

    // Services and their references
    NAME_OF_A_SERVICE("a service has this name already", "un servicio ya tiene este nombre"),
    INVALID_NAME_CHARACTERS(
            "a name consists of letters from a to z, digits, `.`, `_` and `-`",
            "un nombre consta de letras de la a a la z, dígitos, `.`, `_` y `-`"),
    NEEDS_TRIGGER("needs `manual` or `schedule`", "necesita `manual` o `schedule`"),
    TWO_EXCLUSIVE_KEYS(
            "has `{}` and `{}`; only one of them is allowed", "tiene `$1` y `$2`; solo se permite una de ellas"),
    MORE_EXCLUSIVE_KEYS(
            "has `{}` and `{}` and `{+}`; only one of them is allowed",
            "tiene `$1`, `$2` y `$3`; solo se permite una de ellas"),
    NEEDS_IMAGE_OR_BUILD(
            "needs an `image`, or `build` to make one", "necesita una `image`, o `build` para construirla"),
    NAME_FOR_ALL_TASKS("it becomes a DNS name for all {} tasks", "se convierte en un nombre DNS para las $1 tareas"),
    DIFFERS_FROM_DEPLOY(
            "differs from `deploy.{}`, which has the same meaning", "difiere de `deploy.$1`, que significa lo mismo"),
    DEPENDENCY_CYCLE("services wait for each other: {+}", "los servicios se esperan entre sí: $1"),
    ALL_START_AT_ONCE(
            "{*}; so all services start at once, as in Docker's swarm",
            "$1; así que todos los servicios arrancan a la vez, como en el swarm de Docker"),
    EXTENDS_CYCLE("services extend each other: {+}", "los servicios se extienden entre sí: $1"),
    EXTENDS_TOO_LONG("the chain is too long: {+}", "la cadena es demasiado larga: $1"),
    NO_SERVICE_TO_EXTEND("there is no service `{+}` in {}", "no existe el servicio `$1` en $2"),
    ONLY_WITH_PROFILE("`{+}` is only included with `--profile {}`", "`$1` solo se incluye con `--profile $2`"),
    FOLDER_PATH_HINT(
            "the path of a folder begins with `/`, `./` or `../`",
            "la ruta de una carpeta empieza por `/`, `./` o `../`"),
    NOT_DEFINED_IN("`{+}` is not defined in `{}`", "`$1` no está definido en `$2`"),

    // How `docker stack deploy` reads a file
    DOCKER_READS("{,}: `docker stack deploy` {*}", "$1: el comando `docker stack deploy` $2"),
    DOCKER_TAKES_ENV_FILE_LITERALLY(
            "takes an `env_file` literally, with its quotes, `$` and `#`",
            "toma un `env_file` literalmente, con sus comillas, `$` y `#`"),
    DOCKER_READS_NO_DOT_ENV("does not read `.env`", "no lee `.env`"),
    DOCKER_HAS_FLAT_DEFAULTS(
            "replaces no variable in a default, and reads `$A-b` as `${A-b}`",
            "no sustituye variables en un valor por defecto, y lee `$A-b` como `${A-b}`"),
    DOCKER_REWRITES_NUMBERS(
            "rewrites unquoted numbers and dates, such as 1.10 to 1.1",
            "reescribe los números y las fechas sin comillas, por ejemplo 1.10 como 1.1"),
    DOCKER_FILLS_EMPTY_VARIABLES(
            "fills an empty variable from your environment", "rellena una variable vacía desde tu entorno"),
    DOCKER_DROPS_COMMENTS(
            "drops a command's line from a word that begins with `#`",
            "descarta la línea de un comando desde una palabra que empieza por `#`"),
    DOCKER_IGNORES_NETWORK_MODE("ignores `network_mode`", "ignora `network_mode`"),
    DOCKER_REPLACES_MORE(
            "lets a later file replace more of an earlier one",
            "deja que un archivo posterior sustituya más de uno anterior"),
    DOCKER_READS_MORE("{,} and {} more: `docker stack deploy` {*}", "$1 y $2 más: el comando `docker stack deploy` $3");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    ComposeText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
