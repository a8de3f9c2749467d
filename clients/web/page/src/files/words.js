import { addWords } from '../words.js';

addWords({
    'files.uploads': ['Uploads', 'Subidas'],
    'files.drop': ['Drop to upload to {machine}:{path}', 'Suelta para subir a {machine}:{path}'],
    'files.tooBig': ['Too big: the limit is 1 GB.', 'Demasiado grande: el límite es 1 GB.'],
    'files.tooBigToEdit': ['Too big for the editor: download it instead.', 'Demasiado grande para el editor: descárgalo.'],
    'files.noText': ['{path} is not a text file in UTF-8: download it instead.', '{path} no es un archivo de texto en UTF-8: descárgalo.'],
    'files.changedMeanwhile': ['{path} has changed since you opened it', '{path} ha cambiado desde que lo abriste'],
    'files.exist': ['Replace what exists?', '¿Reemplazar lo que ya existe?'],
    'files.replace': ['Replace', 'Reemplazar'],
    'files.tree': ['Files', 'Archivos'],
    'files.new': ['New file', 'Archivo nuevo'],
    'files.create': ['Create', 'Crear'],
    'files.path': ['Path', 'Ruta'],
    'files.upload': ['Upload', 'Subir'],
    'files.refresh': ['Refresh', 'Actualizar'],
    'files.save': ['Save', 'Guardar'],
    'files.choose': ['Open a file, or create a new one.', 'Abre un archivo, o crea uno nuevo.'],
    'files.download': ['Download', 'Descargar'],
    'files.remove': ['Delete {path}?', '¿Borrar {path}?'],
});
