// The records of docs/reference/play-api.md, for every module of the page: nothing needs importing.

type Texts = { en: string; es: string };
type Role = '' | 'worker' | 'manager';
type MachineState = 'making' | 'running' | 'stopped' | 'paused' | 'failed';
type FaultKind = 'kill' | 'stop' | 'pause' | 'unplug' | 'slow' | 'lossy' | 'full';

interface Me {
    role: 'teacher' | 'student' | 'none';
    machines: number;
    hours: number;
    version: string;
    /** The browser runs on the server's host, and reaches machines by their addresses. */
    local: boolean;
}

interface Fault {
    kind: FaultKind;
    value?: number;
}

interface Machine {
    name: string;
    address: string;
    state: MachineState;
    role: Role;
    leader: boolean;
    ports: number[];
    faults: Fault[];
    error: string;
}

interface Session {
    key: string;
    name: string;
    state: 'ready' | 'making' | 'closing';
    createdAt: string;
    endsAt: string;
    /** So many machines at most. */
    limit: number;
    /** The current step in English, or why the work failed. */
    note: string;
    step: null | { kind: string; machine: string; detail: string };
    machines: Machine[];
    /** One manager of each swarm that the map does not show. */
    otherSwarms: string[];
    lesson: null | { name: string; step: number; passed: number[]; begun: number[]; machines: Record<string, string>; check: null | { step: number; passed: boolean; message: string; at: string } };
    /** The name of the student who created it; empty for a teacher. */
    student: string;
    /** The teacher may look into the terminals. */
    invited: boolean;
    /** Whether the work that failed, as `note` says, can be tried again. */
    canRetry: boolean;
}

interface Template {
    name: string;
    title: Texts;
    machines: number;
    managers: number;
    own: boolean;
}

interface LessonSummary {
    name: string;
    title: Texts;
    description: Texts;
    template: string;
    steps: number;
    /** Why the course cannot be given; empty when it can. */
    problem: string;
}

/** By machine: cores, and bytes. */
type Stats = Record<string, { cpu: number; memory: number }>;

interface ClusterNode {
    id: string;
    name: string;
    role: string;
    leader: boolean;
    state: string;
    availability: string;
    reachability: string;
    address: string;
    cpus: number;
    memory: number;
    version: string;
    labels: Record<string, string>;
}

type Condition =
    | 'healthy' | 'starting' | 'updating' | 'paused' | 'degraded' | 'waiting' | 'crashing' | 'stopped' | 'asleep'
    | 'running' | 'completed' | 'failed' | 'scheduled';

/** A sentence as a kind of `reasonKinds.js` with its values. Without a kind, it is a name or a number. */
interface Reason {
    Kind?: string;
    Values?: Reason[];
    Text?: string;
}

/** A line that a command has printed. `margin` is its indentation, with the sign of a change. */
interface OutputLine {
    margin: string;
    reason: Reason;
}

/** The two sentences of a problem or a forecast. */
interface Explanation {
    Reason?: Reason;
    Remedy?: Reason;
}

/** A service's recent failures; `at` and what follows are of the last one. */
interface Failures {
    count: number;
    /** The swarm may have forgotten earlier ones. */
    atLeast: boolean;
    at: string;
    /** Empty if the swarm keeps no ended tasks. */
    task: string;
    exit: number | null;
    error: string;
    errorReason?: Reason;
}

/** What a node says to another task of a service; `reason` is empty if it accepts one. */
interface NodeReason {
    node: string;
    name: string;
    reason: string;
}

/** `since`: when the picture was last known to be true, by this browser's clock; empty while live, or if it never was. */
interface Freshness {
    state: 'live' | 'slow' | 'stale';
    since: string;
    /** It is the page's own server that does not respond. */
    isCutOff: boolean;
}

interface ClusterService {
    id: string;
    name: string;
    stack: string;
    mode: string;
    wanted: number;
    running: number;
    image: string;
    ports: { published: number; target: number; protocol: string }[];
    networks: string[];
    update: string;
    updateMessage: string;
    updateReason?: Reason;
    updatedAt: string;
    canRollBack: boolean;
    scalesByLoad?: true;
    /** Only in a swarm that has users. */
    updatedBy?: string;
    condition: Condition;
    failures: Failures | null;
    /** Of a job's present run. */
    completed: number;
    secrets: string[];
    configs: string[];
    volumes: string[];
}

interface ClusterTask {
    id: string;
    service: string;
    slot: number;
    node: string;
    state: string;
    wanted: string;
    image: string;
    health: string;
    since: string;
    message: string;
    error: string;
    errorReason?: Reason;
    exit: number | null;
    createdAt: string;
    /** Its node is down, so `state` is only what that reported last. */
    stranded: boolean;
}

interface ClusterNetwork {
    id: string;
    name: string;
    driver: string;
    scope: string;
    subnet: string;
}

/** A picture as the server sends it. */
interface PictureMessage {
    at: string;
    reachable: boolean;
    message: string;
    messageReason?: Reason;
    nodes: ClusterNode[];
    services: ClusterService[];
    tasks: ClusterTask[];
    networks: ClusterNetwork[];
}

/** What is new in the picture; `gone` names what is no longer in it. */
interface Changes extends Partial<PictureMessage> {
    at: string;
    gone?: Partial<Record<'nodes' | 'services' | 'tasks' | 'networks', string[]>>;
}

/** The cluster at one moment, by id. */
interface Picture {
    at: string;
    reachable: boolean;
    message: string;
    messageReason?: Reason;
    nodes: Map<string, ClusterNode>;
    services: Map<string, ClusterService>;
    tasks: Map<string, ClusterTask>;
    networks: Map<string, ClusterNetwork>;
}

interface ClusterEvent {
    at: string;
    kind: 'fault' | 'node' | 'leader' | 'service' | 'task' | 'decision';
    subject: string;
    text: Texts;
    reason?: Reason;
}
