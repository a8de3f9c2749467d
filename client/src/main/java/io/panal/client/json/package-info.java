/// JSON as trees of maps, lists, strings, numbers, booleans and nulls.
///
/// **Invariant:** objects keep their order; texts are escaped like Go's encoder does.
@NullMarked
package io.panal.client.json;

import org.jspecify.annotations.NullMarked;
