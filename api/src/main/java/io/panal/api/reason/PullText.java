package io.panal.api.reason;

/// The reasons why a node cannot pull an image or start its container. What a registry says is a quotation.
public enum PullText implements ReasonKind {
    // Registries
    MANIFEST_NOT_FOUND("manifest for {} not found: {\"}", "no se encontró el manifiesto de $1: $2"),
    REPOSITORY_NOT_FOUND("repository {} not found: {\"}", "no se encontró el repositorio $1: $2"),
    PULL_DENIED(
            "pull access denied for {}, repository does not exist or may require 'docker login': {\"}",
            "se denegó la descarga de $1; el repositorio no existe o puede requerir 'docker login': $2"),
    IMAGE_OF_A_BUILD(
            "no registry has the images that a stack builds: run `panal stack deploy` in the project's directory",
            "ningún registro tiene las imágenes que construye un stack: ejecuta `panal stack deploy` en el directorio del proyecto"),
    INVALID_REGISTRY_HOST(
            "\"{+}\" is not a valid host name of a registry", "\"$1\" no es un nombre de host válido para un registro"),
    REGISTRY_RESPONDS_404("the registry responded with 404 Not Found", "el registro respondió con 404 Not Found"),
    TOO_MANY_REGISTRY_REDIRECTS("stopped after {} redirects", "se detuvo tras $1 redirecciones"),
    REGISTRY_NAMES_LOCAL_ADDRESS(
            "the registry names the loopback or link-local address {}: a deployer's registry may only if an administrator lists it in insecure-registries",
            "el registro nombra la dirección local $1: el registro de quien despliega solo puede hacerlo si un administrador lo incluye en insecure-registries"),
    LOGIN_REDIRECTED(
            "the token server redirects the login to {}", "el servidor de tokens redirige el inicio de sesión a $1"),
    MANIFEST_TOO_LARGE("manifest of {} is larger than 4 MiB", "el manifiesto de $1 ocupa más de 4 MiB"),
    MANIFEST_DIGEST_DIFFERS("manifest verification failed for digest {}", "el manifiesto no coincide con el digest $1"),
    NO_REGISTRY_LOGIN("no basic auth credentials", "no hay credenciales para el registro"),
    WRONG_REGISTRY_LOGIN(
            "unauthorized: incorrect username or password",
            "no autorizado: el usuario o la contraseña son incorrectos"),
    INSECURE_TOKEN_SERVER(
            "the registry names an insecure or invalid token server: {}",
            "el registro nombra un servidor de tokens inseguro o no válido: $1"),
    REGISTRY_STALLS("no data for {} s: i/o timeout", "sin datos durante $1 s: se agotó el tiempo de espera"),
    NO_PIDS_FOR_LOOKUP("this host has run out of PIDs", "este host se ha quedado sin PID"),

    // TLS and proxies
    REGISTRY_WITHOUT_TLS(
            "http: server gave HTTP response to HTTPS client; give the registry a certificate or, if you trust the network, add \"{+}\" to insecure-registries in /etc/panal/daemon.json on each node, and run `systemctl reload panal`",
            "el registro respondió por HTTP a una petición HTTPS; dale un certificado o, si confías en la red, añade \"$1\" a insecure-registries en /etc/panal/daemon.json en cada nodo, y ejecuta `systemctl reload panal`"),
    REGISTRY_MAY_WANT_CERTIFICATE(
            "if {} wants a client certificate, put one that it accepts on this node at {}, with client.key beside it",
            "si $1 pide un certificado de cliente, pon uno que acepte en este nodo en $2, con client.key al lado"),
    PROXY_REFUSES_TUNNEL(
            "the proxy {} responded with status {}; if this host needs no proxy, add it to NO_PROXY",
            "el proxy $1 respondió con el estado $2; si este host no necesita proxy, añádelo a NO_PROXY"),
    PROXY_REFUSES_LOGIN(
            "Proxy Authentication Required: the proxy {} refuses the user and password in its address",
            "el proxy $1 rechaza el usuario y la contraseña de su dirección"),
    PROXY_NEEDS_LOGIN(
            "Proxy Authentication Required: write the proxy's address as http://USER:PASSWORD@{}",
            "el proxy pide autenticación: escribe su dirección como http://USUARIO:CONTRASEÑA@$1"),
    UNUSABLE_PROXY(
            "Panal cannot use the proxy {} by {}: name one that begins with http://",
            "Panal no puede usar el proxy $1 por $2: nombra uno que empiece por http://"),

    // Images from Debian's packages
    VARIANT_UNAVAILABLE(
            "no public registry responds, and for {} the variant {} is not available here",
            "ningún registro público responde, y la variante $2 de $1 no está disponible aquí"),
    VERSION_UNAVAILABLE(
            "no public registry responds, and for {} only version {} is available here, not {}",
            "ningún registro público responde, y de $1 aquí solo está disponible la versión $2, no la $3"),
    NO_JDK_FOR_IMAGE(
            "no public registry responds, and this host has no JDK {1} to make eclipse-temurin from: install one in {2}, such as openjdk-{1}-jdk-headless",
            "ningún registro público responde, y este host no tiene un JDK $1 con el que hacer eclipse-temurin: instala uno en $2, como openjdk-$1-jdk-headless"),
    IMAGE_NEEDS_PROGRAM(
            "building an image from Debian's packages needs {}, which this host does not have",
            "construir una imagen con los paquetes de Debian necesita $1, que este host no tiene"),
    IMAGE_IS_SUBSTITUTE(
            "{*}; its image is made from Debian's packages, and is not the official one",
            "$1; su imagen está hecha con los paquetes de Debian, y no es la oficial"),

    // Other nodes, and the container
    PEER_TOO_SLOW("the other node sent only {} bytes in {} s", "el otro nodo solo envió $1 bytes en $2 s"),
    PEER_CLOSED_EARLY("the other node closed the connection early", "el otro nodo cerró la conexión antes de tiempo"),
    PEER_IS_SILENT(
            "the other node gave no response: it is restarting, or refuses this node's certificate",
            "el otro nodo no respondió: se está reiniciando, o rechaza el certificado de este nodo"),
    NO_LEADER_TO_ASK("the swarm has no leader to ask", "el swarm no tiene un líder al que preguntar"),
    REGISTRY_NODE_UNREACHABLE(
            "the node that keeps the registry is unreachable or no manager: `panal registry` on a manager then opens an empty one",
            "el nodo que guarda el registro no es accesible o no es un manager: `panal registry` en un manager abre entonces uno vacío"),
    TASK_HIT_A_BUG("internal error, see the node's log: {\"}", "error interno, mira el registro del nodo: $1"),
    CONTAINER_START_FAILED("starting container failed: {*}", "no se pudo arrancar el contenedor: $1"),
    FILE_OWNER_IS_NO_NUMBER(
            "the owner of a secret or config is a number, not \"{+}\"",
            "el propietario de un secreto o de una configuración es un número, no \"$1\""),
    SEED_NOT_COPIED(
            "could not copy the anonymous volume at {,} into volume {}: {*}",
            "no se pudo copiar el volumen anónimo de $1 al volumen $2: $3");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    PullText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
