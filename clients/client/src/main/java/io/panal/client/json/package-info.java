/// Represents JSON as trees of maps, lists, strings, numbers, booleans and nulls.
///
/// **Invariant:** objects preserve field order, and strings are escaped as by Go's encoder.
@NullMarked
package io.panal.client.json;

import org.jspecify.annotations.NullMarked;
