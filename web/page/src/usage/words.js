import { addWords } from '../words.js';

addWords({
    'usage.title': ['Processor and memory', 'Procesador y memoria'],
    'usage.processor': ['Processor, in cores', 'Procesador, en núcleos'],
    'usage.scaling': ['Scaling', 'Escalado'],
    'usage.requests': ['Open requests', 'Peticiones abiertas'],
    'usage.load': ['Load, in cores', 'Carga, en núcleos'],
    'usage.tasks': ['Tasks', 'Tareas'],
    'usage.range': ['from {min} to {max}', 'de {min} a {max}'],
    'usage.held': ['It does not scale down now: {why}', 'Ahora no se reduce: {why}'],
    'usage.noSteps': ['Its count has not changed yet.', 'Su número de tareas aún no ha cambiado.'],
    'usage.cores': ['Cores', 'Núcleos'],
    'usage.memory': ['Memory', 'Memoria'],
    'usage.capacity': ['of {amount}', 'de {amount}'],
    'usage.limit': ['limit {amount}', 'límite {amount}'],
    'usage.unmeasured': ['not measured', 'sin medir'],
    'usage.chart': ['{title}: at most {peak} in the last hour', '{title}: como máximo {peak} en la última hora'],
    'usage.ago': ['{minutes} min ago', 'hace {minutes} min'],
    'usage.now': ['now', 'ahora'],
    'usage.partly': ['{some} of {all} nodes', '{some} de {all} nodos'],
    'usage.silent': ['Without {names}: no numbers came from there.', 'Sin {names}: de ahí no llegaron datos.'],
    'usage.old': ['These numbers end at {time}: the manager gives no newer ones.', 'Estos datos terminan a las {time}: el manager no da otros más recientes.'],
});
