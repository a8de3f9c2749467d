package io.panal.containers.store;

import io.grpc.Status;
import io.panal.containerd.images.Image;
import io.panal.containerd.images.ListImagesRequest;
import io.panal.containers.plan.ContainersException;
import java.lang.System.Logger.Level;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Lists containerd's image records (a record per name), even if the list exceeds gRPC's message size limit.
///
/// containerd cannot stream the records, and a message holds about 80,000. A larger list is bisected by the names'
/// last characters until each part fits.
final class ImageRecords {
    private static final System.Logger LOG = System.getLogger(ImageRecords.class.getName());
    /// The lowest character in an image name; names consist of printable ASCII.
    private static final int NAME_CHAR_MIN = '!';

    /// The highest character in an image name; names consist of printable ASCII.
    private static final int NAME_CHAR_MAX = '~';

    private final Containerd containerd;
    /// The callback for each image record read from containerd.
    private final Consumer<Image> receiver;

    ImageRecords(Containerd containerd, Consumer<Image> receiver) {
        this.containerd = containerd;
        this.receiver = receiver;
    }

    /// Passes all of containerd's image records to the callback, in several queries if a single response is too
    /// large.
    void readAll() throws ContainersException {
        if (!read(ListImagesRequest.getDefaultInstance())) {
            readHalves(NAME_CHAR_MIN, NAME_CHAR_MAX, "");
        }
    }

    /// Splits a query whose response was too large, and reads the parts. The query selects the names that end with
    /// a character from `first` to `last`, followed by `suffix`.
    private void readHalves(int first, int last, String suffix) throws ContainersException {
        if (first < last) {
            int middle = (first + last) / 2;
            readPart(first, middle, suffix);
            readPart(middle + 1, last, suffix);
            return;
        }
        String longer = (char) first + suffix;
        if (!read(nameFilterRequest("^" + escapeString(longer) + "$"))) {
            LOG.log(Level.ERROR, () -> "set aside an image whose record is too large name=" + longer);
        }
        readPart(NAME_CHAR_MIN, NAME_CHAR_MAX, longer);
    }

    /// Reads a subset of containerd's image records, splitting the subset further if the response is too large for
    /// gRPC. The subset has the names that end with a character from `first` to `last`, followed by `suffix`.
    private void readPart(int first, int last, String suffix) throws ContainersException {
        if (!read(nameFilterRequest(
                "[%s-%s]%s$".formatted(escapeCharacter(first), escapeCharacter(last), escapeString(suffix))))) {
            readHalves(first, last, suffix);
        }
    }

    /// Passes the records that match a request to the receiver.
    ///
    /// @return false if the response exceeds the message size limit
    private boolean read(ListImagesRequest request) throws ContainersException {
        try {
            Containerd.call(() -> containerd.images().list(request))
                    .getImagesList()
                    .forEach(receiver);
            return true;
        } catch (ContainersException failed) {
            if (Status.fromThrowable(failed).getCode() == Status.Code.RESOURCE_EXHAUSTED) {
                return false;
            }
            throw failed;
        }
    }

    /// Builds a query for the images whose names match a regular expression.
    private static ListImagesRequest nameFilterRequest(String expression) {
        return ListImagesRequest.newBuilder()
                .addFilters("name~=\"" + expression + "\"")
                .build();
    }

    /// Escapes a string for literal use in the regular expression of a containerd filter.
    private static String escapeString(String text) {
        return text.chars().mapToObj(ImageRecords::escapeCharacter).collect(Collectors.joining());
    }

    /// Returns a character as a hexadecimal regex escape for a containerd filter. The backslash is doubled,
    /// because the filter's quoting consumes the first.
    private static String escapeCharacter(int character) {
        return "\\\\x%02x".formatted(character);
    }
}
