import { addWords } from '../words.js';

addWords({
    'routes.none': ['No service has a route. Give one the label io.panal.https: shop.test:8080.', 'Ningún servicio tiene una ruta. Ponle a uno la etiqueta io.panal.https: shop.test:8080.'],
    'routes.refused': ['no route', 'sin ruta'],
    'routes.service': ['Service', 'Servicio'],
    'routes.port': ['Port', 'Puerto'],
    'routes.ready': ['Ready tasks', 'Tareas listas'],
    'routes.issuer': ['Issuer', 'Emisor'],
    'routes.local': ['this swarm', 'este\u00a0swarm'],
    'routes.end': ['Expires', 'Caduca'],
    'routes.requests': ['Requests in 5 min', 'Peticiones en 5 min'],
    'routes.failed': ['Failed', 'Fallidas'],
    'routes.traffic': ['Requests to {name}', 'Peticiones a {name}'],
    'routes.rate': ['Requests a second', 'Peticiones por segundo'],
    'routes.failures': ['5xx and time-outs', '5xx y sin respuesta'],
    'routes.wait': ['Mean response time', 'Tiempo medio de respuesta'],
    'routes.well': ['ready', 'preparada'],
    'routes.noTask': ['no task is ready', 'ninguna tarea está lista'],
    'routes.ordering': ['getting a certificate', 'obteniendo un certificado'],
    'routes.failing': ['problem', 'problema'],
});
