package io.panal.api.reason;

/// The leader's refusals of a network of the swarm, and the use of a network's addresses.
public enum NetworkText implements ReasonKind {
    SWARM_NETWORKS_ARE_OVERLAYS(
            "networks of the swarm are overlays: leave out --scope to create a {} network of this host",
            "las redes del swarm son overlays: quita --scope para crear una red $1 de este host"),
    OVERLAY_WITH_CONFIG_FROM(
            "--config-from is not supported for overlays: set the options on the network itself",
            "--config-from no se admite en overlays: pon las opciones en la propia red"),
    NETWORK_NEEDS_NODE_SETTINGS(
            "each node creates a {} network of the swarm from its own settings: store them on each node with docker network create --config-only, and name them with --config-from",
            "cada nodo crea una red $1 del swarm con sus propios ajustes: guárdalos en cada nodo con docker network create --config-only, y nómbralos con --config-from"),
    INVALID_MTU("invalid MTU value: {+}: it must be from {} to {}", "MTU no válida: $1: debe estar entre $2 y $3"),
    INVALID_VXLAN_ID(
            "invalid vxlan id value \"{+}\": use one number from 1 to {}",
            "el id de vxlan «$1» no es válido: usa un solo número de 1 a $2"),
    VXLAN_ID_IN_USE("vxlan id {} is in use by network {}", "el id de vxlan $1 lo usa la red $2"),
    VXLAN_ID_STILL_IN_USE(
            "vxlan id {} is in use by network {}, which was removed but still has tasks that are stopping",
            "el id de vxlan $1 lo usa la red $2, que se eliminó pero aún tiene tareas que se están deteniendo"),
    SUBNET_NEEDS_IPV6(
            "ipam configuration: subnet {} is an IPv6 subnet: add --ipv6",
            "configuración de IPAM: $1 es una subred IPv6: añade --ipv6"),
    SUBNET_SIZE_OUT_OF_RANGE(
            "ipam configuration: subnet {} is not between /{} and /{}",
            "configuración de IPAM: la subred $1 no está entre /$2 y /$3"),
    SUBNET_HAS_HOST_BITS(
            "ipam configuration: invalid subnet {}: it should be {}",
            "configuración de IPAM: la subred $1 no es válida: debería ser $2"),
    SUBNET_NOT_FOR_HOSTS(
            "ipam configuration: subnet {}: hosts cannot have addresses in it",
            "configuración de IPAM: subred $1: los hosts no pueden tener direcciones en ella"),
    GATEWAY_AT_END_OF_SUBNET(
            "ipam configuration: gateway {} is the first or last address of {}",
            "configuración de IPAM: la puerta de enlace $1 es la primera o la última dirección de $2"),
    AUXILIARY_ADDRESS_IS_GATEWAY(
            "auxiliary address: ({}:{}) is the gateway", "la dirección auxiliar ($1:$2) es la puerta de enlace"),
    POOL_WITHOUT_ADDRESSES(
            "ipam configuration: {} has no address left for containers",
            "configuración de IPAM: a $1 no le queda ninguna dirección para contenedores"),
    IPV6_RANGE_UNSUPPORTED(
            "ipam configuration: range {}: IPv6 addresses end with the IPv4 address, so set a range for IPv4 instead",
            "configuración de IPAM: rango $1: las direcciones IPv6 terminan con la dirección IPv4, así que pon en su lugar un rango para IPv4"),
    SUBNET_LACKS_ADDRESS(
            "ipam configuration: subnet {} does not contain {}", "configuración de IPAM: la subred $1 no contiene $2"),
    ADDRESSES_IN_USE("{} of {} are in use", "hay $1 de $2 en uso"),
    ADDRESSES_HELD_BY_SLOTS(
            "{} of {} are in use, {} of them by stopped slots with pinned volumes: remove their services or volumes, or use a larger subnet",
            "hay $1 de $2 en uso, $3 de ellas por réplicas detenidas con volúmenes fijados: quita sus servicios o sus volúmenes, o usa una subred más grande");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    NetworkText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
