/// Builds images from Dockerfiles for `docker build`, for both BuildKit's protocol and the classic builder. Start
/// at [Builder#run]. The caller supplies the request and the host's services as a [Build].
///
/// 1. [Dockerfile] parses the text into [Instruction]s, using [Directives], [Flags] and [HereDocuments].
/// 2. [BuildPlan] splits the instructions into stages, and finds the stages that the target needs. [Checks]
///    reports lint warnings.
/// 3. [Builder] runs each required [Stage] on a separate virtual thread. A stage waits for another stage only to
///    use that stage's files.
/// 4. [Metadata] applies instructions that change no files, such as `ENV`, to the stage's [ImageDraft].
///    [WordSplitter] expands the variables.
/// 5. For `RUN`, [StageCommands] prepares the command and the mounts. For `COPY` and `ADD`, [StageCopies] collects
///    the sources from a [FileSet], [Downloads] or [Repositories].
/// 6. [Stage] looks up the step's cache key in [StepImages]. On a miss, the command runs in a container or
///    [CopiedFiles] writes the layer, and the result is stored as an image.
/// 7. The last image of the target stage is the result of the build.
///
/// [Commit] reuses step 4 for `docker commit` and `docker import`. [TextBudget] and [DownloadLimit] bound the
/// memory and disk space that an untrusted Dockerfile can consume.
///
/// **Invariant:** the result of a step depends only on the previous image, the instruction and the instruction's
/// files, so a cached result can replace the step.
@NullMarked
package io.panal.builder.dockerfile;

import org.jspecify.annotations.NullMarked;
