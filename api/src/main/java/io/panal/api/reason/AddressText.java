package io.panal.api.reason;

/// The problems of moving addresses, with their remedies.
public enum AddressText implements ReasonKind {
    OF_ADDRESS("address {}: {*}", "dirección $1: $2"),
    HOOK_MAY_BE_EXPOSED(
            "workers get its hook's secret if they become candidates",
            "los workers reciben el secreto de su hook si pasan a ser candidatos"),
    HOOK_EXPOSED("workers get its hook's secret: {+}", "estos workers reciben el secreto de su hook: $1"),
    ADD_ADDRESS_AGAIN(
            "remove the address, and add it again: with a new token for managers only, or with --hook-on-workers",
            "elimina la dirección y añádela otra vez: con un token nuevo solo para managers, o con --hook-on-workers"),
    NO_CANDIDATE(
            "no holder, because no node that is up is a candidate",
            "nadie la tiene, porque ningún nodo en marcha es candidato"),
    NO_HOLDER_AMONG("no holder among {+}", "no la tiene ninguno de estos: $1"),
    READ_ADDRESS_LOG(
            "on these nodes, read the file addresses/{}/log in /run/panal",
            "en estos nodos, lee el archivo addresses/$1/log de /run/panal"),
    SEVERAL_HOLDERS("{} holders: {+}", "la tienen $1 nodos: $2"),
    ALLOW_VRRP(
            "they do not hear each other, so let IP protocol 112 (VRRP) pass between them; `panal doctor --fix` opens a node's own firewall. The cloud firewalls of Hetzner and DigitalOcean have no rule for it: there, join the nodes with --advertise-addr in a private network that no such firewall filters",
            "no se oyen entre sí: deja pasar entre ellos el protocolo IP 112 (VRRP); `panal doctor --fix` abre el cortafuegos del propio nodo. Los cortafuegos de Hetzner y DigitalOcean no tienen regla para él: allí, une los nodos con --advertise-addr en una red privada que no pase por ellos"),
    SINGLE_CANDIDATE("a single candidate, so it is lost with {+}", "tiene un solo candidato, así que se pierde con $1"),
    OPEN_ADDRESS_PORT(
            "on that node, find the rule with `nft list ruleset`, and let the port pass",
            "en ese nodo, busca la regla con `nft list ruleset` y deja pasar el puerto"),
    RESOLVE_CONFLICT(
            "that host gets some of the clients: remove the address there, and keep your DHCP server from giving it away",
            "ese host recibe parte de los clientes: quita allí la dirección, y evita que tu servidor DHCP la reparta"),
    ADD_CANDIDATE("add a node in its subnet", "añade un nodo en su subred"),
    ADD_CONSTRAINED_CANDIDATE("add a node in its subnet that meets {+}", "añade un nodo en su subred que cumpla $1"),
    BOTH_CONSTRAINTS("{,} and {,}", "$1 y $2"),
    WITH_HOOK_LABELS("{*}, with the labels that the hook names", "$1, con las etiquetas que nombra el hook"),
    START_CANDIDATE("start node {}", "arranca el nodo $1"),
    PORT_BLOCKED("the firewall's {+} blocks port {}", "el cortafuegos bloquea el puerto $2 ($1)"),
    ADDRESS_CONFLICT("another host, with the MAC {}, has it too", "otro host, con la MAC $1, también la tiene");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    AddressText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
