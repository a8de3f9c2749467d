package io.panal.api.reason;

/// The refusals about users, their rights and their sign-ins. The page's sentences name its controls, not commands.
public enum AccessText implements ReasonKind {
    USER_EXISTS(
            "user {1} exists already: `panal user update {1}` changes it",
            "Ya existe un usuario $1. «Cambiar los permisos» y «Nuevo enlace» están en su menú.",
            "A user $1 exists already. “Change rights” and “New link” are in that user’s menu."),
    USER_NOT_FOUND("user {} not found", "El usuario $1 ya no existe.", "The user $1 no longer exists."),
    USER_REMOVED("user {} was removed", "el usuario $1 fue eliminado"),
    USER_EXPIRED(
            "user {1} expired at {2}: an administrator extends that with `panal user update {1} --expires 90d`",
            "El acceso de $1 ha terminado. Un administrador puede poner otro último día en «Cambiar los permisos».",
            "The access of $1 has ended. An administrator sets a later last day in “Change rights”."),
    USER_KEY_EXPIRED(
            "the key of user {1} expired at {2}: an administrator makes a new one with `panal user update {1} --new-key`",
            "El acceso de $1 ha terminado. Un administrador puede poner otro último día en «Cambiar los permisos».",
            "The access of $1 has ended. An administrator sets a later last day in “Change rights”."),
    NO_CREDENTIAL(
            "user {1} has no credential {2+}: see `panal user credentials {1}`",
            "Ese acceso de $1 ya ha terminado.", "That sign-in of $1 has ended already."),
    TOO_MANY_CHANGES(
            "user {} has made too many changes: try again in a minute",
            "Han sido demasiadas peticiones. Inténtalo de nuevo en un minuto.",
            "Those were too many requests. Try again in a minute."),
    TOO_MANY_CREDENTIALS(
            "user {} has made too many links, sessions or keys: try again in a minute",
            "Han sido demasiadas peticiones. Inténtalo de nuevo en un minuto.",
            "Those were too many requests. Try again in a minute."),
    TOO_MANY_SIGN_INS(
            "user {} has signed in too often: try again in five minutes",
            "el usuario $1 ha iniciado sesión demasiadas veces: inténtalo de nuevo en cinco minutos"),
    INVALID_STACK_PATTERN(
            "\"{+}\" is no name of a stack, or its start with *",
            "«$1» no es el nombre de un stack, ni su comienzo con *.",
            "“$1” is no name of a stack, nor its beginning with *."),
    INVALID_OBJECT_NAME(
            "\"{+}\" is no name of a network or a secret",
            "«$1» no es el nombre de una red ni de un secreto.",
            "“$1” is no name of a network or a secret."),
    INVALID_HOST_PATTERN(
            "\"{+}\" is no host name, such as shop.example.com or *.example.com",
            "«$1» no es un nombre de host, como tienda.example.com o *.example.com.",
            "“$1” is no host name, such as shop.example.com or *.example.com."),
    INVALID_GRANTED_PORT("\"{+}\" is no port", "«$1» no es un puerto.", "“$1” is no port."),
    INVALID_USER_NAME(
            "\"{+}\" is no name for a user: use lower-case letters, digits and _.-",
            "«$1» no es un nombre de usuario: usa minúsculas, dígitos y _.-"),
    INVALID_FINGERPRINT("\"{+}\" is no fingerprint", "«$1» no es una huella"),
    INVALID_GRANT("\"{+}\" is no grant: choose from {+}", "«$1» no es una función: elige entre $2"),
    LISTS_TOO_LONG("a user's lists have at most {} entries", "las listas de un usuario tienen como máximo $1 entradas"),
    NEGATIVE_QUOTA(
            "a quota cannot be negative: write 0 for none", "una cuota no puede ser negativa: escribe 0 para ninguna"),
    QUOTA_TOO_SMALL(
            "no task fits into a quota of {} bytes: write at least 4M, with a unit",
            "Ninguna tarea cabe en esa memoria: escribe al menos 4M, con unidad.",
            "No task fits into that much memory: write at least 4M, with a unit."),
    NO_DASHBOARD(
            "this swarm serves no dashboard: an administrator starts it with `panal dashboard serve NAME`",
            "Los enlaces requieren un panel servido por el swarm. Un administrador lo inicia con `panal dashboard serve NAME`.",
            "Links need a dashboard that the swarm serves. An administrator starts it with `panal dashboard serve NAME`."),
    USER_NEEDS_DASHBOARD("a user without a key needs a browser, and {*}", "$1", "$1"),
    LINK_OF_OTHER_USER(
            "this link is for another user",
            "Este enlace es de otro usuario. Sigue sin usar.",
            "This link is for another user. It is still unused."),
    LINK_INVALID(
            "this link was used already, has expired or was revoked: ask for a new one, which `panal user link NAME` prints",
            "este enlace ya se usó, ha caducado o fue revocado: pide uno nuevo, que imprime `panal user link NAME`"),
    ATTEMPT_EXPIRED(
            "this attempt has expired or was used already: begin again",
            "este intento ha caducado o ya se usó: empieza de nuevo"),
    PASSKEY_UNKNOWN(
            "this swarm does not know this passkey: ask an administrator for a link",
            "este swarm no conoce esta llave de acceso: pide un enlace a un administrador"),
    PASSKEY_COPIED(
            "this passkey's counter has gone back, so it may have been copied: ask an administrator for a link",
            "el contador de esta llave de acceso ha retrocedido, así que puede haber sido copiada: pide un enlace a un administrador"),
    SIGN_IN_NOT_RECENT(
            "this action needs a sign-in of the last ten minutes: sign in again",
            "No se ha hecho nada: esta acción requiere haber iniciado sesión en los últimos diez minutos.",
            "Nothing was done: this action needs a sign-in of the last ten minutes."),
    SIGN_IN_ENDED(
            "this session has ended: sign in again",
            "No se ha hecho nada, porque tu sesión ha terminado.",
            "Nothing was done, because your session has ended."),
    NOT_SIGNED_IN(
            "sign in first",
            "No se ha hecho nada, porque tu sesión ha terminado.",
            "Nothing was done, because your session has ended."),
    KEY_REGISTERED(
            "this key is registered already: make a new one",
            "Esta clave ya está registrada: crea otra.",
            "This key is registered already: make a new one."),
    KEY_OF_OTHER_USER(
            "another user has or had this key: make a new one", "otro usuario tiene o tuvo esta clave: crea otra"),
    KEY_INVALID("this user's key is no longer valid", "la clave de este usuario ya no es válida"),
    LAPTOP_ADDS_NOTHING(
            "a laptop's key made this session's link, so it adds no passkey or key: sign in with a passkey, or with an administrator's link",
            "el enlace de esta sesión lo creó la clave de un portátil, así que no añade llaves de acceso ni claves: inicia sesión con una llave de acceso, o con el enlace de un administrador"),
    ONLY_BY_PROVIDER(
            "user {} signs in only through the identity provider, and gets no link or passkey",
            "el usuario $1 solo inicia sesión mediante el proveedor de identidad, y no recibe enlaces ni llaves de acceso"),
    ADMINISTRATORS_ONLY("only an administrator may do this", "solo un administrador puede hacer esto"),
    READ_ONLY("you may view this cluster, but not change it", "puedes ver este clúster, pero no cambiarlo"),
    MAY_NOT_DEPLOY(
            "user {} may not deploy stack {}: ask an administrator",
            "el usuario $1 no puede desplegar el stack $2: pídeselo a un administrador"),
    SERVICE_LOCKED(
            "user {} cannot change or roll back service {}, because {*}",
            "$1 no puede cambiar ni revertir el servicio $2, porque $3.",
            "$1 cannot change or roll back the service $2, because $3."),
    SERVICE_EXCEEDS_RIGHTS(
            "service {} already has more than this user may give it: {*}",
            "el servicio $1 ya tiene más de lo que este usuario puede darle: $2"),
    NEEDS_ADMINISTRATOR(
            "user {} may not use {*}: only an administrator may",
            "el usuario $1 no puede usar $2: solo puede un administrador"),
    NEEDS_GRANT(
            "user {1} may not use {2*}: an administrator can grant it with `panal user update {1} {3*}`",
            "el usuario $1 no puede usar $2: un administrador puede concederlo en «Cambiar los permisos» ($3)",
            "user $1 may not use $2: an administrator can grant it in “Change rights” ($3)"),
    GRANT_DEPLOY("--deploy {}", "$1 en «Stacks que despliega»", "$1 under “Stacks to deploy”"),
    GRANT_SECRETS("--secrets {}", "$1 en «Secretos»", "$1 under “Secrets”"),
    GRANT_BACKUP_TO(
            "--backup-to {}", "$1 en «Repositorios de copias de seguridad»", "$1 under “Repositories for backups”"),
    GRANT_NETWORKS("--networks {}", "$1 en «Redes»", "$1 under “Networks”"),
    GRANT_PORTS("--ports {}", "$1 en «Puertos»", "$1 under “Ports”"),
    GRANT_FEATURE("--grant {}", "$1 en «Funciones»", "$1 under “Features”"),
    GRANT_NAMES("--names '{}'", "$1 en «Nombres de host»", "$1 under “Host names”"),
    GRANT_COPY_FROM(
            "--copy-from STACK", "su stack en «Stacks de los que copia»", "its stack under “Stacks to copy from”"),
    GRANT_BUILD("--build", "«Construir imágenes»", "“Build images”"),
    USE_OF_ROLE("the role deploy in stack {}", "el rol deploy en el stack $1"),
    USE_OF_DATA("the data of volume {}", "los datos del volumen $1"),
    USE_OF_IMAGE("an image of stack {}", "una imagen del stack $1"),
    USE_OF_LABEL("the label {}", "la etiqueta $1"),
    USE_OF_TEMPLATE("a template in {}", "una plantilla en $1"),
    USE_OF_PORT("port {} in EndpointSpec.Ports", "el puerto $1 en EndpointSpec.Ports"),
    USE_OF_NETWORK("network {} in Networks", "la red $1 en Networks"),
    USE_OF_SECRET("secret {} in {*}", "el secreto $1 en $2"),
    USE_OF_HOST("the host name {} in {*}", "el nombre de host $1 en $2"),
    USE_OF_REPOSITORY("repository {} in the label {}", "el repositorio $1 en la etiqueta $2"),
    STACK_SHARE_EXCEEDED(
            "stack {} would take {+} of a manager's memory, and its share is {+}: remove services, secrets or configs, or ask an administrator for a larger PANAL_DAEMON_HEAP on all managers",
            "el stack $1 ocuparía $2 de la memoria de un manager, y su parte es de $3: quita servicios, secretos o configuraciones, o pide a un administrador un PANAL_DAEMON_HEAP mayor en todos los managers"),
    STATE_SHARE_EXCEEDED(
            "the swarm's objects fill the {+} of a manager's memory that they may take: ask an administrator to remove some, or for a larger PANAL_DAEMON_HEAP on all managers",
            "los objetos del swarm llenan los $1 de la memoria de un manager que pueden ocupar: pide a un administrador que quite algunos, o un PANAL_DAEMON_HEAP mayor en todos los managers");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    AccessText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    AccessText(String english, String spanish, String plainEnglish) {
        wording = new Wording(english, spanish, plainEnglish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
