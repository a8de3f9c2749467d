// The client of the server's API: HTTP requests, and WebSockets that reconnect.
import { signal } from '@preact/signals';

/** Whether a manager serves this page, so that people sign in and a cookie stands for the session. */
export const isServed = globalThis.document?.documentElement.dataset?.served !== undefined;

/** What the served dashboard does about refusals that concern the session. */
export const sessionHandlers = {
    /** Finds out whether the session has ended, or the leader is lost. */
    check() {},
    /** Asks the user to sign in again, and resolves to whether the user did. */
    renew: async () => false,
};

// Move the link's token from the address bar to this origin's storage. A cookie would be sent to all ports of the host.
const urlToken = new URL(location.href).searchParams.get('token');
if (urlToken && !isServed) {
    // Each tab keeps the token of the link that opened the tab. A new tab uses the latest token.
    for (const storage of [sessionStorage, localStorage]) storage.setItem('panal.token', urlToken);
    history.replaceState(null, '', location.pathname);
}
const token = () => encodeURIComponent(sessionStorage.getItem('panal.token') ?? localStorage.getItem('panal.token') ?? '');

/** Returns the `Authorization` header with the user's bearer token. @returns {Record<string, string>} */
export const authorization = () => (isServed ? {} : { Authorization: 'Bearer ' + token() });

/**
 * Redacts session keys, tokens and unlock keys, because errors are shown on projectors and shared as screenshots.
 *
 * @param {string} text
 */
export function withoutKeys(text) {
    const sessionId = location.pathname.match(/^\/s\/([\w-]{16,})/)?.[1];
    return (sessionId ? text.replaceAll(sessionId, '…') : text).replace(/(\/sessions\/|\/s\/|\bsession |token=|SWMTKN-|SWMKEY-)[\w+=-]{20,}/g, '$1…');
}

/** Removes the gRPC status that Docker's errors begin with. @param {string} text */
export const withoutRpcCodes = (text) => text.replace(/rpc error: code = \w+ desc = /g, '');

/** A failed request. `status` is the HTTP status, or 0 if the server was unreachable. */
export class Refusal extends Error {
    /** @param {number} status @param {string} message @param {boolean} [isJson] false for the error page of a proxy @param {Reason} [reason] the message's kind */
    constructor(status, message, isJson = false, reason = undefined) {
        super(withoutKeys(withoutRpcCodes(String(message))));
        this.status = status;
        this.isJson = isJson;
        this.reason = reason;
    }
}

/** Returns the refusal that a failed response contains. @param {Response} response */
export async function readRefusal(response) {
    const { message, reason } = await response.json();
    return new Refusal(response.status, message, true, reason);
}

/** Returns where the paths of the shown cluster's API begin. */
function findScope() {
    const session = location.pathname.match(/^\/s\/([^/]+)/)?.[1];
    return session ? '/api/sessions/' + session : '/api/cluster';
}

const SENTENCE_LENGTH_MAX = 4000;
const REASONS_KEPT = 200;
/** @type {Map<string, Promise<Reason | undefined>>} */
const reasons = new Map();

/**
 * Asks the server for the kind of a sentence from the Engine API, whose responses have no room for it. Never fails.
 *
 * @param {string} sentence
 * @returns {Promise<Reason | undefined>} undefined if the server did not tell
 */
export function findReason(sentence) {
    const request = () => askOnce('POST', findScope() + '/reason', { sentence }).catch(() => void reasons.delete(sentence));
    if (sentence.length > SENTENCE_LENGTH_MAX) return Promise.resolve(undefined);
    if (reasons.size >= REASONS_KEPT) reasons.clear();
    if (!reasons.has(sentence)) reasons.set(sentence, request());
    return /** @type {Promise<Reason | undefined>} */ (reasons.get(sentence));
}

const READ_TRIES = 3;
const READ_AGAIN_MS = 300;

/**
 * Fetches a response and its body, and retries a GET after a network error.
 *
 * Chromium aborts requests when the host gains a network, which happens with each new session.
 *
 * @param {string} path
 * @param {RequestInit} request
 */
async function fetchWithRetry(path, request) {
    for (let tries = 1; ; tries++) {
        try {
            const answer = await fetch(path, request);
            return { answer, text: await answer.text() };
        } catch {
            if (request.method !== 'GET' || tries === READ_TRIES) throw new Refusal(0, 'the server does not respond');
            await new Promise((again) => setTimeout(again, READ_AGAIN_MS));
        }
    }
}

/**
 * Sends a request like `askOnce`. If the action needs a recent sign-in, asks the user for one, and repeats the request.
 *
 * @param {string} method
 * @param {string} path
 * @param {unknown} [body]
 * @returns {Promise<any>}
 * @throws {Refusal}
 */
export async function ask(method, path, body) {
    try {
        return await askOnce(method, path, body);
    } catch (failure) {
        const status = failure instanceof Refusal ? failure.status : 0;
        if (status === 428 && (await sessionHandlers.renew())) return askOnce(method, path, body);
        if (status === 401 || status === 503) sessionHandlers.check();
        throw failure;
    }
}

/**
 * Sends an authenticated HTTP request. A plain object is serialized as JSON; a string, a blob or bytes are sent unchanged.
 *
 * @param {string} method
 * @param {string} path
 * @param {unknown} [body]
 * @returns {Promise<any>} the parsed JSON, the text of any other response, or undefined for an empty body
 * @throws {Refusal}
 */
export async function askOnce(method, path, body) {
    const isPlain = typeof body === 'object' && !(body instanceof Blob) && !(body instanceof Uint8Array);
    const { answer, text } = await fetchWithRetry(path, {
        method,
        body: isPlain ? JSON.stringify(body) : /** @type {BodyInit | undefined} */ (body),
        headers: { ...authorization(), ...(isPlain ? { 'Content-Type': 'application/json' } : {}) },
    });
    const value = answer.headers.get('Content-Type')?.includes('json') && text ? JSON.parse(text) : text || undefined;
    if (answer.ok) return value;
    const isOfCluster = path.startsWith(findScope() + '/') && path !== findScope() + '/reason';
    const reason = value?.reason ?? (value?.message && isOfCluster ? await findReason(value.message) : undefined);
    throw new Refusal(answer.status, value?.message || value || answer.statusText, typeof value === 'object', reason);
}

const SLOWEST_MS = 5000;
const ASLEEP_MS = 90_000;

/** The reconnect callbacks of all connections, called when the computer wakes up or comes online. @type {Set<() => void>} */
const desired = new Set();

let seenAt = Date.now();
setInterval(() => {
    // Timers of a hidden page run once a minute; a longer gap means that the computer slept.
    if (Date.now() - seenAt > ASLEEP_MS) desired.forEach((again) => again());
    seenAt = Date.now();
}, 5000);
addEventListener('online', () => desired.forEach((again) => again()));

/**
 * Opens a WebSocket, and reconnects with backoff until `close` is called.
 *
 * @param {string | (() => string)} path where to connect; a function is called for each attempt
 * @param {(message: any) => void} onMessage gets objects, and binary messages as Uint8Array
 * @param {{ onOpen?: () => void, onLost?: () => void, onFailed?: () => void, quietMs?: number }} [more] `onFailed`: an attempt to
 *   connect failed, and will be retried; `quietMs`: the idle timeout, which causes a reconnect
 */
export function connect(path, onMessage, more = {}) {
    const connected = signal(false);
    /** @type {WebSocket | undefined} */
    let socket;
    let waitMs = 250;
    let isOver = false;
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    let next;
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    let quiet;

    function listen() {
        clearTimeout(quiet);
        if (more.quietMs) quiet = setTimeout(again, more.quietMs);
    }

    function open() {
        const url = new URL(typeof path === 'string' ? path : path(), location.href);
        url.protocol = url.protocol.replace('http', 'ws');
        if (!isServed) url.searchParams.set('token', token());
        const mine = (socket = new WebSocket(url));
        mine.binaryType = 'arraybuffer';
        listen();
        mine.onopen = () => {
            if (mine !== socket) return;
            waitMs = 250;
            connected.value = true;
            listen();
            more.onOpen?.();
        };
        mine.onmessage = ({ data }) => {
            if (mine !== socket) return;
            listen();
            onMessage(typeof data === 'string' ? JSON.parse(data) : new Uint8Array(data));
        };
        mine.onclose = () => {
            if (mine !== socket || isOver) return;
            if (connected.value) more.onLost?.();
            else more.onFailed?.();
            connected.value = false;
            clearTimeout(next);
            next = setTimeout(open, waitMs);
            waitMs = Math.min(SLOWEST_MS, waitMs * 2);
        };
    }

    function again() {
        const old = socket;
        socket = undefined;
        old?.close();
        if (connected.value) more.onLost?.();
        connected.value = false;
        clearTimeout(next);
        clearTimeout(quiet);
        open();
    }

    desired.add(again);
    open();
    return {
        connected,
        /** @param {object | string | Uint8Array} message @returns {boolean} false when not connected: the message is dropped */
        send(message) {
            if (socket?.readyState !== WebSocket.OPEN) return false;
            const isPlain = typeof message === 'object' && !(message instanceof Uint8Array);
            socket.send(isPlain ? JSON.stringify(message) : /** @type {string | Uint8Array<ArrayBuffer>} */ (message));
            return true;
        },
        close() {
            isOver = true;
            desired.delete(again);
            clearTimeout(next);
            clearTimeout(quiet);
            socket?.close();
            connected.value = false;
        },
    };
}
