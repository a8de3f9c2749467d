package io.panal.cli.table;

import java.util.ArrayList;
import java.util.List;

/// Aligns tab-terminated cells by the rules of Go's `text/tabwriter`: consecutive lines with a cell in a column
/// share that column's width.
public final class Columns {
    /// The minimum width of a column in characters, including the gap.
    private final int minWidth;
    /// The number of spaces between a column's widest cell and the next column.
    private final int gutter;
    /// The input rows, each split into cells.
    private final List<String[]> lines;
    /// The aligned table written so far.
    private final StringBuilder out = new StringBuilder();
    /// The column widths computed so far for the current block of rows, from left to right.
    private final List<Integer> widths = new ArrayList<>();

    private Columns(int minWidth, int gutter, List<String[]> lines) {
        this.minWidth = minWidth;
        this.gutter = gutter;
        this.lines = lines;
    }

    /// Aligns a table like docker's lists, with columns at least 10 characters wide and three spaces apart.
    ///
    /// @param text the lines, each ending with a line feed, with tabs between cells
    public static String align(String text) {
        return align(text, 10, 3);
    }

    /// Aligns tab-separated cells into columns padded with spaces.
    ///
    /// @param minWidth the minimum width of a column, including the gap
    /// @param gutter the number of spaces between a column's widest cell and the next column
    public static String align(String text, int minWidth, int gutter) {
        List<String[]> lines = new ArrayList<>();
        int at = 0;
        while (at < text.length()) {
            int end = text.indexOf('\n', at);
            end = end < 0 ? text.length() : end;
            lines.add(cells(text.substring(at, end)));
            at = end + 1;
        }
        var columns = new Columns(minWidth, gutter, lines);
        columns.format(0, 0, lines.size());
        return columns.out.toString();
    }

    /// Splits a line at tabs, keeping empty cells.
    private static String[] cells(String line) {
        List<String> cells = new ArrayList<>();
        int at = 0;
        for (int tab = line.indexOf('\t'); tab >= 0; tab = line.indexOf('\t', at)) {
            cells.add(line.substring(at, tab));
            at = tab + 1;
        }
        cells.add(line.substring(at));
        return cells.toArray(new String[0]);
    }

    /// Writes a range of table lines, aligning the cells from `column` onwards. Consecutive lines that have a cell
    /// in a column share that column's width. Recurses for the following columns.
    private void format(int column, int from, int to) {
        int written = from;
        int line = from;
        while (line < to) {
            if (column >= lines.get(line).length - 1) {
                line++;
                continue;
            }
            write(written, line);
            written = line;
            int width = minWidth;
            while (line < to && column < lines.get(line).length - 1) {
                width = Math.max(width, length(lines.get(line)[column]) + gutter);
                line++;
            }
            widths.add(width);
            format(column + 1, written, line);
            widths.removeLast();
            written = line;
        }
        write(written, to);
    }

    /// Outputs the rows from index `from` to `to` (exclusive), padded to the current column widths.
    private void write(int from, int to) {
        for (String[] cells : lines.subList(from, to)) {
            for (int i = 0; i < cells.length; i++) {
                out.append(cells[i]);
                if (i < widths.size() && i < cells.length - 1) {
                    out.repeat(' ', widths.get(i) - length(cells[i]));
                }
            }
            out.append('\n');
        }
    }

    /// Returns a cell's width in Unicode code points.
    private static int length(String cell) {
        return cell.codePointCount(0, cell.length());
    }
}
