import { addWords } from '../words.js';

addWords({
    'terminal.ended': ['The shell ended with status {status}. Press Enter for a new one.', 'La shell terminó con estado {status}. Pulsa Intro para abrir otra.'],
    'terminal.gone': ['The shell ended while this page was not connected. Press Enter for a new one.', 'La shell terminó mientras esta página no estaba conectada. Pulsa Intro para abrir otra.'],
    'terminal.lost': ['Connecting…', 'Conectando…'],
    'terminal.notCopied': ['The browser does not allow this page to copy.', 'El navegador no permite copiar a esta página.'],
    'terminal.howToLeave': ['Control, Shift and the up arrow leave the terminal.', 'Control, Mayúsculas y flecha arriba salen de la terminal.'],
    'terminal.keys': ['Keys', 'Teclas'],
    'terminal.search': ['Search the output', 'Buscar en la salida'],
    'terminal.previous': ['Previous match', 'Anterior'],
    'terminal.next': ['Next match', 'Siguiente'],
    'terminal.endSearch': ['Close the search', 'Cerrar la búsqueda'],
});
