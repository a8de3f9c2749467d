import { addWords } from '../words.js';

addWords({
    'dashboard.pages': ['Pages', 'Páginas'],
    'dashboard.back': ['Terminals', 'Terminales'],
    'dashboard.section.overview': ['Overview', 'Resumen'],
    'dashboard.section.stacks': ['Stacks', 'Stacks'],
    'dashboard.section.services': ['Services', 'Servicios'],
    'dashboard.section.nodes': ['Nodes', 'Nodos'],
    'dashboard.section.volumes': ['Volumes', 'Volúmenes'],
    'dashboard.section.secrets': ['Secrets', 'Secretos'],
    'dashboard.section.configs': ['Configs', 'Configs'],
    'dashboard.section.map': ['Map', 'Mapa'],
    'dashboard.noPage': ['There is no such page.', 'Esta página no existe.'],
    'dashboard.ended': ['This session has ended.', 'Esta sesión ha terminado.'],
    'dashboard.earlierAnswer': ['This is an earlier answer.', 'Esta es una respuesta anterior.'],

    'dashboard.actions': ['Actions', 'Acciones'],
    'dashboard.search': ['Search', 'Buscar'],
    'dashboard.searchIn': ['Search: {label}', 'Buscar: {label}'],
    'dashboard.someOf': ['{some} of {all}', '{some} de {all}'],
    'dashboard.nothingFound': ['Nothing contains “{words}”.', 'Nada contiene «{words}».'],
    'dashboard.showMore': ['Show more ({count} hidden)', 'Mostrar más ({count} sin mostrar)'],
});
