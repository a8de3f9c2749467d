// Downloads files that the page has generated.

/**
 * Starts the browser's download of a blob under a file name.
 *
 * @param {Blob} content
 * @param {string} name
 */
export function save(content, name) {
    const link = document.createElement('a');
    link.href = URL.createObjectURL(content.slice(0, content.size, 'application/octet-stream'));
    link.download = name;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
