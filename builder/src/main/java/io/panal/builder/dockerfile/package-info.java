/// Builds images from Dockerfiles for `docker build`. Start at [Builder#run], which runs the stages; [Stage] runs
/// the instructions.
///
/// **Invariant:** the result of a step depends only on the previous image, the instruction and its files, so a
/// cached result can replace it.
@NullMarked
package io.panal.builder.dockerfile;

import org.jspecify.annotations.NullMarked;
