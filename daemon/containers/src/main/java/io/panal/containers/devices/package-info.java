/// Adds devices to containers by the Container Device Interface (CDI), from the vendors' specification files on
/// this host. Start at [CdiDevices#inject].
///
/// **Invariant:** the files are read again for each start and nothing is cached, because a reboot may change a
/// device's number.
@NullMarked
package io.panal.containers.devices;

import org.jspecify.annotations.NullMarked;
