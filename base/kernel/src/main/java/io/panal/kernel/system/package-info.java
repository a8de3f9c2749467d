/// Wraps the Linux system calls and `/proc` files that the JDK does not offer: namespaces, mounts, untrusted
/// files, raw and packet sockets, cgroups, terminals and signals. Start reading at [NetworkNamespace], in which
/// most of the network module's work runs.
///
/// An operation inside a namespace takes these steps:
///
/// 1. The caller passes the operation to [NetworkNamespace#enter], or to [PrivateRoot] for another root directory.
/// 2. [SingleUseThread] starts a platform thread for this operation alone.
/// 3. [SystemCalls] prevents that thread from starting further threads, and calls setns(2), unshare(2) or
///    chroot(2).
/// 4. The operation opens sockets with [Sockets], or files with [FileHandle]. Each wrapper calls libc through
///    [Bindings], which turns `errno` into a [KernelException].
/// 5. The thread ends, and the caller receives the result or the exception. Opened sockets stay in the namespace.
///
/// The other classes, by subject:
///
/// - Untrusted files: [FileHandle] pins an inode, [OpenFile] reads and writes the content, and [FileTrees] walks
///   and deletes trees without following symlinks.
/// - Mounts: [HostMounts] mounts and unmounts, [MountTable] lists the mounts, and [MountProbes] detects file
///   systems that hang.
/// - Packets: [IcmpEcho], [TcpProbes] and [NeighbourSolicitation] probe other hosts.
/// - Process I/O: [NamedPipes], [PseudoTerminal] and [Epoll].
/// - Resources: [CgroupMeter] and [PressureMeter] measure usage, and [CgroupShares] sets cgroup limits.
/// - The daemon's threads: [LastingThreads] makes failures fatal, [SpareCarriers] keeps virtual threads running,
///   and [Priority] raises the CPU priority.
///
/// **Invariant:** only a thread that ends after one operation changes its namespace, never a virtual thread or a
/// thread of a pool.
@NullMarked
package io.panal.kernel.system;

import org.jspecify.annotations.NullMarked;
