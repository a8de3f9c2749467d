import { addWords } from '../words.js';

addWords({
    'parts.cancel': ['Cancel', 'Cancelar'],
    'parts.dismiss': ['Dismiss', 'Cerrar el aviso'],
    'parts.unreachable': ['The server does not respond.', 'El servidor no responde.'],
    'parts.refused': ['{reason}', 'No se ha podido hacer: «{reason}»'],
    'parts.unsaved': ['Discard your changes?', '¿Descartar tus cambios?'],
    'parts.unsavedIn': ['Your changes in {names} are not saved.', 'Tus cambios en {names} no están guardados.'],
    'parts.discard': ['Discard them', 'Descartarlos'],
    'parts.loading': ['Loading…', 'Cargando…'],
    'parts.language': ['Language', 'Idioma'],
    'parts.theme': ['Light or dark', 'Claro u oscuro'],
    'parts.theme.system': ['As the system', 'Como el sistema'],
    'parts.theme.light': ['Light', 'Claro'],
    'parts.theme.dark': ['Dark', 'Oscuro'],
    'parts.home': ['All sessions', 'Todas las sesiones'],
});
