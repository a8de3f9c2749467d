package io.panal.builder.buildkit;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.panal.builder.dockerfile.BuildException;
import io.panal.buildkit.ops.Definition;
import io.panal.buildkit.ops.Input;
import io.panal.buildkit.ops.Op;
import io.panal.buildkit.ops.OpMetadata;
import io.panal.buildkit.ops.SourceOp;
import io.panal.containers.store.StoredImage;
import io.panal.images.reference.Digest;
import java.io.IOException;
import java.util.Optional;

/// Parses and creates the BuildKit build graphs (LLB definitions) that only refer to an image.
///
/// A client uses such a definition to pass the result of one build to another:
/// `additional_contexts: [base=service:base]` in a compose file.
final class LlbDefinitions {
    /// The scheme that marks an LLB source identifier as an image reference.
    private static final String IMAGE_PREFIX = "docker-image://";

    private LlbDefinitions() {}

    /// Returns a BuildKit build graph (LLB) that only refers to this image by digest.
    static Definition of(StoredImage image) {
        ByteString source = Op.newBuilder()
                .setSource(SourceOp.newBuilder().setIdentifier(IMAGE_PREFIX + image.digest()))
                .build()
                .toByteString();
        String digest = Digest.of(source.toByteArray()).toString();
        // The last operation only refers to the result.
        ByteString last = Op.newBuilder()
                .addInputs(Input.newBuilder().setDigest(digest))
                .build()
                .toByteString();
        return Definition.newBuilder()
                .addDef(source)
                .addDef(last)
                .putMetadata(digest, OpMetadata.getDefaultInstance())
                .build();
    }

    /// Returns the name or id of the image that the definition refers to.
    static String image(Definition definition) throws IOException {
        Optional<String> found = Optional.empty();
        for (ByteString bytes : definition.getDefList()) {
            Op op = parseOp(bytes);
            if (op.hasSource() && op.getSource().getIdentifier().startsWith(IMAGE_PREFIX) && found.isEmpty()) {
                found = Optional.of(op.getSource().getIdentifier().substring(IMAGE_PREFIX.length()));
            } else if (op.hasSource()
                    || op.getInputsCount() != 1
                    || !op.getUnknownFields().asMap().isEmpty()) {
                throw unsupportedLlb();
            }
        }
        return found.orElseThrow(LlbDefinitions::unsupportedLlb);
    }

    private static Op parseOp(ByteString bytes) throws IOException {
        try {
            return Op.parseFrom(bytes);
        } catch (InvalidProtocolBufferException malformed) {
            throw new BuildException("malformed instructions: " + malformed.getMessage());
        }
    }

    /// Returns the error for a client-supplied BuildKit build graph (LLB), which Panal cannot run.
    private static BuildException unsupportedLlb() {
        return UnsupportedFeatures.requiresBuildkit("a build from BuildKit's own instructions (LLB)");
    }
}
