// Translates the cluster's English messages, such as why a task waits or failed, into the user's language.
import { language, localize } from '../words.js';

/**
 * The message patterns of the scheduler, the updater and the agents, with translations.
 *
 * `{}` matches a name or number, `{*}` nested reasons, and `{"}` foreign text to quote. `$1` inserts the first match. The English
 * text is given only where it differs from the pattern.
 *
 * @type {[said: string, es: string, en?: string][]}
 */
const REASONS = [
    ['for {} at most {*}', 'durante $1, como mucho $2'],
    ['{*}, the maximum', '$1, el máximo'],
    ['{} open requests, {} for each task: {}', '$1 peticiones abiertas, $2 por tarea: $3'],
    ['{} cores, {} for each task: {}', '$1 núcleos, $2 por tarea: $3'],
    ['no request for {}: 0', 'ninguna petición durante $1: 0'],
    ['a request waits: 1', 'una petición espera: 1'],
    ['an update has not ended', 'una actualización no ha terminado'],
    ['no task runs', 'no se ejecuta ninguna tarea'],
    ['node {} does not report its load', 'el nodo $1 no informa de su carga'],
    ['no suitable node', 'ningún nodo es adecuado'],
    ['no suitable node ({*})', 'ningún nodo es adecuado ($1)'],
    ['1 node not available for new tasks', '1 nodo no acepta tareas nuevas'],
    ['{} nodes not available for new tasks', '$1 nodos no aceptan tareas nuevas'],
    ['insufficient resources on {*}', 'faltan recursos en $1'],
    ['missing plugin on {*}', 'falta un plugin en $1'],
    ['scheduling constraints not satisfied on {*}', 'las restricciones no se cumplen en $1'],
    ['unsupported platform on {*}', 'la plataforma no es compatible en $1'],
    ['host-mode port already in use on {*}', 'el puerto del host ya está ocupado en $1'],
    ['max replicas per node limit exceed', 'se alcanzó el máximo de réplicas por nodo', 'the limit of replicas per node is reached'],
    ['1 node', '1 nodo'],
    ['{} nodes', '$1 nodos'],
    ['network {} not found', 'no existe la red $1'],
    ['network {} has no subnet: the address pool is used up', 'la red $1 no tiene subred: no quedan direcciones'],
    ['network {} has no free address: {"}', 'la red $1 no tiene direcciones libres: $2'],

    ['waits for the pre_start commands of its service', 'espera a los comandos pre_start de su servicio'],
    ['waits for service {} to be created', 'espera a que se cree el servicio $1'],
    ['waits for service {} to start: {*}', 'espera a que arranque el servicio $1: $2'],
    ['waits for service {} to be healthy: {*}', 'espera a que el servicio $1 esté sano: $2'],
    ['waits for service {} to complete: {*}', 'espera a que termine el servicio $1: $2'],
    ['{} of {} tasks', '$1 de $2 tareas'],
    ['one has failed: {*}', 'una ha fallado: $1'],

    ['is down', 'no responde'],
    ['is down: {*}', 'no responde: $1'],
    ['heartbeat failure', 'no envía señales de vida'],
    ['takes no new tasks: its availability is {}', 'no acepta tareas nuevas: su disponibilidad es $1'],
    ['has too few free resources', 'no tiene suficientes recursos libres'],
    ['needs {} {} of memory, has {} {} of {} {} free', 'necesita $1 $2 de memoria, y hay $3 $4 libres de $5 $6'],
    ['needs {} {}, has {} of {} free', 'necesita $1 $2, y hay $3 libres de $4'],
    ['lacks a volume or log driver', 'le falta un driver de volúmenes o de logs'],
    ['does not meet the constraints', 'no cumple las restricciones'],
    ['does not meet {}', 'no cumple $1'],
    ['is {}, and the image is for {}', 'es $1, y la imagen es para $2'],
    ['port {} is taken by {}', 'el puerto $1 está ocupado por $2'],
    ['a port is taken', 'un puerto está ocupado'],
    ["has {} of the service's tasks, and the limit for a node is {}", 'tiene $1 de las tareas del servicio, y el límite por nodo es $2'],

    ['task: non-zero exit ({})', 'terminó con el código $1', 'exited with status $1'],
    ['task: non-zero exit ({}): {*}', 'terminó con el código $1: $2', 'exited with status $1: $2'],
    ['out of memory (task: non-zero exit ({}))', 'se quedó sin memoria', 'ran out of memory'],
    ['killed after its grace period ({})', 'terminada a la fuerza tras su periodo de gracia ($1)'],
    ['dockerexec: unhealthy container', 'no superó su comprobación de salud', 'failed its health check'],
    ['unhealthy: {"} (dockerexec: unhealthy container)', 'no superó su comprobación de salud: $1', 'failed its health check: $1'],
    ['unhealthy: {"} (task: non-zero exit ({}): dockerexec: unhealthy container)', 'no superó su comprobación de salud: $1', 'failed its health check: $1'],
    ['No such image: {}', 'no existe la imagen $1', 'there is no image $1'],
    ['No such image: {} ({"})', 'no existe la imagen $1: $2', 'there is no image $1: $2'],
    ['task belonged to a node that was down too long', 'su nodo estuvo demasiado tiempo sin responder'],
    ['the node gave no reason', 'el nodo no dio ningún motivo'],

    ["no manager of this session's swarm responds", 'no hay respuesta del swarm de esta sesión'],

    ["task {} listens on {}, not on the label's port {}", 'la tarea $1 escucha en el puerto $2, no en el $3 de la etiqueta'],
    ['task {} does not listen on port {} yet, or only on {}', 'la tarea $1 aún no escucha en el puerto $2, o solo en $3'],
    ["accept the CA's terms first: panal route settings --accept-terms", 'acepta antes las condiciones de la autoridad: panal route settings --accept-terms'],
    ['a wildcard needs your own certificate: name its secret in the label {}', 'un comodín necesita tu propio certificado: nombra su secreto en la etiqueta $1'],
    ['{} does not resolve: give it a DNS record with the address of a node (next attempt at {})', '$1 no se resuelve: crea un registro DNS con la dirección de un nodo (próximo intento: $2)'],
    ['{} points to {}, which is no node (next attempt at {})', '$1 apunta a $2, que no es un nodo (próximo intento: $3)'],
    ["Let's Encrypt certifies only public names: use one below .internal or .test", "Let's Encrypt solo certifica nombres públicos: usa uno bajo .internal o .test"],
    ['the certificate has expired', 'el certificado ha caducado'],
    ["your certificate expires soon: create a new secret, and name it in the service's label", 'tu certificado caduca pronto: crea otro secreto y nómbralo en la etiqueta del servicio'],
    ['this node does not serve its routes: port {} is in use by {"}; the routes open as soon as it is free', 'este nodo no sirve sus rutas: el puerto $1 está ocupado por $2; se abren en cuanto quede libre'],
    ['this node does not serve its routes: {"}', 'este nodo no sirve sus rutas: $1'],
    ['its daemon does not respond', 'su daemon no responde'],

    ['they failed', 'fallaron'],
    ['their node could not start them', 'su nodo no pudo arrancarlas'],
    ['they exited with status 0', 'terminaron con el código 0'],
    ['their node stopped them', 'su nodo las detuvo'],
    ['their node is down', 'su nodo no responde'],
    ['their node was removed', 'su nodo se eliminó'],
    ['their node is drained', 'su nodo está en drain'],
    ['their volume is moved or restored', 'su volumen se traslada o se restaura'],
    ['their node no longer suits them', 'su nodo ya no es adecuado'],
    ['a user asked for it', 'lo pidió un usuario'],

    ['update in progress', 'actualización en curso'],
    ['update completed', 'actualización terminada'],
    ['rollback completed', 'rollback terminado'],
    ['manually requested rollback', 'rollback pedido a mano'],
    ['update paused due to failure or early termination of task {}', 'actualización en pausa: la tarea $1 falló o terminó antes de tiempo'],
    ['update paused due to 5xx from the new tasks for {} of {} requests, and from the old ones for {}', 'actualización en pausa: 5xx de las tareas nuevas en $1 de $2 peticiones, y de las anteriores en el $3'],
    ['update rolled back due to 5xx from the new tasks for {} of {} requests, and from the old ones for {}', 'actualización revertida: 5xx de las tareas nuevas en $1 de $2 peticiones, y de las anteriores en el $3'],
    ['{} of the last {} requests got a status of 5xx', '$1 de las últimas $2 peticiones recibieron un estado 5xx'],
    ['{} of the last {} requests timed out without a response', '$1 de las últimas $2 peticiones se quedaron sin respuesta'],
    ['update paused due to failure or early termination of task {}: {*}', 'actualización en pausa: la tarea $1 falló: $2'],
    ['update rolled back due to failure or early termination of task {}: {*}', 'actualización revertida: la tarea $1 falló: $2'],
    ['rollback paused due to failure or early termination of task {}', 'rollback en pausa: la tarea $1 falló o terminó antes de tiempo'],
    ['update rolled back due to failure or early termination of task {}', 'actualización revertida: la tarea $1 falló o terminó antes de tiempo'],
];

const HOLE = /(\{[*"]?\})/;

const KNOWN = REASONS.map(([source, es, en]) => {
    const parts = source.split(HOLE);
    const pattern = parts.map((part, at) => (at % 2 === 0 ? part.replace(/[()]/g, '\\$&') : part === '{}' ? '(\\S+)' : '(.+)'));
    const same = parts.map((part, at) => (at % 2 === 0 ? part : '$' + (at + 1) / 2));
    return { pattern: new RegExp(`^${pattern.join('')}$`, 's'), holes: parts.filter((_, at) => at % 2), es, en: en ?? same.join('') };
});

/**
 * Replaces JSON inside a message with the JSON's values. Registries and health checks respond in JSON, which may be truncated.
 *
 * @param {string} text
 */
const withoutJson = (text) =>
    text.replace(/\[?\{\s*"[^"]*"\s*:(?:.*[}\]]|.*)/s, (json) => {
        const pairs = [...json.matchAll(/(?:"([^"]*)"\s*:\s*\{\s*)?"([^"]*)"\s*:\s*(?:"((?:[^"\\]|\\.)*)"?|([\w.-]+))/g)].map(([, parent, key, words, plain]) => [key, (words ?? plain).replace(/\\"/g, '"'), parent]);
        const messages = pairs.filter(([key, value]) => value && /^(message|msg|error|reason)$/i.test(key));
        return messages.length ? messages.map(([, value]) => value).join(': ') : pairs.map(([key, value, parent]) => [parent, key, value].filter(Boolean).join(' ')).join(', ');
    });

/** Puts untranslated text into the quotation marks of the user's language. @param {string} text */
export const quote = (text) => (language.value === 'es' ? `«${text}»` : `“${text}”`);

/**
 * Translates a task's error, an update's message or a line of `service why`, for use alone or after a colon. An unknown message
 * is quoted.
 *
 * @param {string} text
 * @returns {string} empty for an empty text
 */
export function reasonOf(text) {
    if (!text) return '';
    for (const known of KNOWN) {
        const found = text.match(known.pattern);
        if (!found) continue;
        return known[language.value].replace(/\$(\d)/g, (_, number) => {
            const hole = known.holes[number - 1];
            const value = found[number];
            return hole === '{}' ? value : hole === '{"}' ? quote(withoutJson(value)) : value.split('; ').map(reasonOf).join('; ');
        });
    }
    return quote(withoutJson(text));
}

/**
 * Returns an event's text in the user's language, including the reason that ends the event of a failed task or of lost managers.
 *
 * @param {ClusterEvent} event
 */
export function eventText(event) {
    const text = localize(event.text);
    return event.kind === 'task' || event.kind === 'leader' ? text.replace(/: (.+)/s, (_, reason) => ': ' + reasonOf(reason)) : text;
}
