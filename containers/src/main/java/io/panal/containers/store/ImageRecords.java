package io.panal.containers.store;

import io.grpc.Status;
import io.panal.containerd.images.Image;
import io.panal.containerd.images.ListImagesRequest;
import io.panal.containers.plan.ContainersException;
import java.lang.System.Logger.Level;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Reads containerd's records of images, one for each name, however many there are.
///
/// containerd has no stream of them, and one message holds some 80,000. If they do not fit, this halves the list by
/// the names' last characters until each part fits.
final class ImageRecords {
    private static final System.Logger LOG = System.getLogger(ImageRecords.class.getName());
    /// Names consist of printable ASCII characters.
    private static final int NAME_CHAR_MIN = '!';

    private static final int NAME_CHAR_MAX = '~';

    private final Containerd containerd;
    private final Consumer<Image> receiver;

    ImageRecords(Containerd containerd, Consumer<Image> receiver) {
        this.containerd = containerd;
        this.receiver = receiver;
    }

    void readAll() throws ContainersException {
        if (!read(ListImagesRequest.getDefaultInstance())) {
            readHalves(NAME_CHAR_MIN, NAME_CHAR_MAX, "");
        }
    }

    /// Reads the names that end with a character of a range, followed by `suffix`. They are too many for one
    /// message.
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

    private void readPart(int first, int last, String suffix) throws ContainersException {
        if (!read(nameFilterRequest("[%s-%s]%s$".formatted(escapeCharacter(first), escapeCharacter(last), escapeString(suffix))))) {
            readHalves(first, last, suffix);
        }
    }

    /// @return false if the answer does not fit into a message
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

    private static ListImagesRequest nameFilterRequest(String expression) {
        return ListImagesRequest.newBuilder()
                .addFilters("name~=\"" + expression + "\"")
                .build();
    }

    private static String escapeString(String text) {
        return text.chars().mapToObj(ImageRecords::escapeCharacter).collect(Collectors.joining());
    }

    /// The filter's quotes consume one of the two backslashes.
    private static String escapeCharacter(int character) {
        return "\\\\x%02x".formatted(character);
    }
}
