package io.panal.compose.tree;

/// A source position in a compose file, printed as `file:line:column`.
///
/// @param file the file's name as the user or another file wrote the name
/// @param line the line number, from 1
/// @param column the column number, from 1
public record Place(String file, int line, int column) {
    @Override
    public String toString() {
        return file + ":" + line + ":" + column;
    }
}
