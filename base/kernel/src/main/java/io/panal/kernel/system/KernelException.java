package io.panal.kernel.system;

import java.io.IOException;

/// Signals a failed system call or netlink request. The message names the operation, and [#error] returns the
/// `errno`.
public final class KernelException extends IOException {
    private static final long serialVersionUID = 1L;

    public static final int EPERM = 1;
    public static final int ENOENT = 2;
    public static final int ESRCH = 3;
    public static final int EINTR = 4;
    public static final int EAGAIN = 11;
    public static final int EBUSY = 16;
    public static final int EEXIST = 17;
    public static final int EXDEV = 18;
    public static final int ENODEV = 19;
    public static final int ENOTDIR = 20;
    public static final int EINVAL = 22;
    public static final int ENOSPC = 28;
    public static final int ENOSYS = 38;
    public static final int ELOOP = 40;
    public static final int EPROTONOSUPPORT = 93;
    public static final int EOPNOTSUPP = 95;
    public static final int EAFNOSUPPORT = 97;
    public static final int EADDRINUSE = 98;
    public static final int EADDRNOTAVAIL = 99;
    public static final int ENOBUFS = 105;
    public static final int EDQUOT = 122;

    /// The positive `errno` of the failed call.
    private final int error;

    /// Creates an exception for a failed kernel operation.
    ///
    /// @param error the positive error number, see errno(3)
    public KernelException(String operation, int error) {
        this(operation, error, "");
    }

    /// Creates an exception for a failed kernel operation, with further details.
    ///
    /// @param error the positive error number, see errno(3)
    /// @param explanation the details to append to the message; may be empty
    public KernelException(String operation, int error, String explanation) {
        super(operation + ": " + describeErrno(error) + (explanation.isEmpty() ? "" : ": " + explanation));
        this.error = error;
    }

    /// Returns the positive `errno` of the failed operation.
    public int error() {
        return error;
    }

    /// Rethrows this exception unless the `errno` equals `expected`.
    public void rethrowUnless(int expected) throws KernelException {
        if (error != expected) {
            throw this;
        }
    }

    private static String describeErrno(int error) {
        return switch (error) {
            case ENOENT -> "not found";
            case ESRCH -> "not found";
            case EBUSY -> "busy";
            case EEXIST -> "already exists";
            case EXDEV -> "something is mounted there";
            case ENODEV -> "no such device";
            case EINVAL -> "invalid argument";
            case ENOSPC -> "no space left on device";
            case EDQUOT -> "disk quota exceeded";
            case ENOSYS -> "this kernel lacks the system call, or a seccomp filter hides it";
            case EPROTONOSUPPORT -> "this kernel lacks the protocol's module";
            case EOPNOTSUPP -> "not supported by this kernel";
            case EAFNOSUPPORT -> "this kernel does not support the address family";
            case EADDRINUSE -> "address or port already in use";
            case EADDRNOTAVAIL -> "address not available";
            default -> "errno " + error;
        };
    }
}
