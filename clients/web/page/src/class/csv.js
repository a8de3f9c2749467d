// Serializes tables as CSV.

/**
 * Quotes one CSV cell and prevents formula injection.
 *
 * Students control names and the messages of checks, and a spreadsheet runs a cell that begins like a formula. A cell may also
 * begin after a comma or semicolon in the text, if the spreadsheet expects another separator.
 *
 * @param {string | number} value
 */
function cell(value) {
    if (typeof value === 'number') return String(value);
    const line = value.replace(/[\s\p{Cc}]+/gu, ' ').trim();
    return `"${line.replace(/(^|[,;])([ "]*[=+\-@＝＋－＠])/g, "$1'$2").replaceAll('"', '""')}"`;
}

/**
 * Serializes rows as CSV, after the byte order mark by which Excel recognises UTF-8.
 *
 * @param {(string | number)[][]} rows
 * @param {',' | ';'} separator
 */
export const csv = (rows, separator) => '\ufeff' + rows.map((row) => row.map(cell).join(separator) + '\r\n').join('');
