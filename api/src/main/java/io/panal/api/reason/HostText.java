package io.panal.api.reason;

/// The conditions that a node reports about its memory, its CPUs and its disks.
public enum HostText implements ReasonKind {
    // Memory and processes
    MEMORY_NOT_COUNTED(
            "the kernel counts no memory of containers, so none is kept back",
            "el kernel no cuenta la memoria de los contenedores, así que no se reserva ninguna"),
    CONTAINER_MEMORY_FULL(
            "memory has run out: containers use {} of their {} MiB",
            "se ha agotado la memoria: los contenedores usan $1 de sus $2 MiB"),
    PROCESSES_FULL(
            "processes have run out: {} of {} are in use, {} of them by containers",
            "se han agotado los procesos: hay $1 de $2 en uso, $3 de ellos en contenedores"),
    THE_LARGEST("the largest is {}", "el mayor es $1"),
    HOST_MEMORY_FULL(
            "memory has run out: {} of {} MiB are in use, {} of them by containers",
            "se ha agotado la memoria: hay $1 de $2 MiB en uso, $3 de ellos en contenedores"),
    KILLED_AT_LIMIT(
            "{} has lost {} of its processes at its own limit of memory",
            "$1 ha perdido $2 de sus procesos por su propio límite de memoria"),
    KILLED_FOR_MEMORY(
            "out of memory: the kernel has killed {} of the processes of {}",
            "sin memoria: el kernel ha matado $1 de los procesos de $2"),
    PROCESSES_NOT_COUNTED(
            "the kernel counts no processes of containers, so none are kept back",
            "el kernel no cuenta los procesos de los contenedores, así que no se reserva ninguno"),

    // CPUs
    AT_CPU_LIMIT(
            "this machine is held at its limit of {} cores", "esta máquina está frenada en su límite de $1 núcleos"),
    CPUS_SHARED(
            "this machine gets {} of its {} cores, which it shares with others",
            "esta máquina recibe $1 de sus $2 núcleos, que comparte con otras"),
    CPUS_BUSY("its {} cores are busy", "sus $1 núcleos están ocupados"),
    USES_MOST_CPU("{*}; {} uses the most, {}", "$1; $2 es el que más usa: $3"),
    HOST_PROGRAMS_USE("{*}; programs outside containers use {}", "$1; los programas fuera de contenedores usan $2"),
    TASKS_AWAIT_CPU("tasks wait for CPU time: {*}", "las tareas esperan tiempo de CPU: $1"),
    TASK_THROTTLED(
            "a task waits for CPU time at its own limit of about {} cores",
            "una tarea espera tiempo de CPU en su propio límite de unos $1 núcleos"),

    // Disks
    DISK_SILENT(
            "the disk of {+} does not respond, so every write waits",
            "el disco de $1 no responde, así que toda escritura espera"),
    DISK_UNWRITABLE("the disk of {+} takes no writes: {\"}", "el disco de $1 no admite escrituras: $2"),
    FILE_SYSTEM_SILENT(
            "the file system of {+} does not respond, so its containers wait",
            "el sistema de archivos de $1 no responde, así que sus contenedores esperan"),
    DISK_FROZEN(
            "the disk of {+} is frozen, so every write waits",
            "el disco de $1 está congelado, así que toda escritura espera"),
    DISK_READ_ONLY("the disk of {+} is read-only", "el disco de $1 es de solo lectura"),
    DISK_FULL("the disk of {+} is full: {} MiB free", "el disco de $1 está lleno: quedan $2 MiB"),
    DISK_NEARLY_FULL("the disk of {+} is {} % full", "el disco de $1 está lleno al $2 %"),
    DISK_LACKS_INODES(
            "the disk of {+} has {} of {} inodes left: without them no file can be created",
            "al disco de $1 le quedan $2 de $3 inodos: sin ellos no se puede crear ningún archivo"),
    MOUNT_BECAME_READ_ONLY(
            "the disk of {+}, to which a container may write, has become read-only",
            "el disco de $1, en el que puede escribir un contenedor, ha pasado a solo lectura"),
    MOUNT_READ_ONLY(
            "the disk of {+}, to which a container may write, is read-only",
            "el disco de $1, en el que puede escribir un contenedor, es de solo lectura"),
    MOUNT_NEARLY_FULL(
            "the disk of {+}, to which a container may write, is {} % full",
            "el disco de $1, en el que puede escribir un contenedor, está lleno al $2 %"),
    MOUNT_LACKS_INODES(
            "the disk of {+}, to which a container may write, has run out of inodes",
            "el disco de $1, en el que puede escribir un contenedor, se ha quedado sin inodos"),
    MOUNT_FAILS(
            "the disk of {+}, to which a container may write, fails: {\"}",
            "el disco de $1, en el que puede escribir un contenedor, falla: $2");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    HostText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
