package io.panal.compose.tree;

/// A position in a file.
///
/// @param file the file's name as the user or another file wrote it
/// @param line the number, from 1
/// @param column the number, from 1
public record Place(String file, int line, int column) {
    @Override
    public String toString() {
        return file + ":" + line + ":" + column;
    }
}
