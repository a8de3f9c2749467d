// The current user's identity, and the creation of sessions in that user's name.
import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { question } from '../parts/dialogs.js';
import { createStoredSignal } from '../parts/kept.js';
import { describeFailure } from '../parts/refusals.js';
import { attempt, showToast } from '../parts/toasts.js';
import { ask, Refusal } from '../server.js';
import { say } from '../words.js';

const me = signal(/** @type {Me | null} */ (null));

/** A random id that identifies this browser, because a whole class may share one IP address. */
const studentId = createStoredSignal('student.id', crypto.getRandomValues(new Uint32Array(4)).join('-'));
export const studentName = createStoredSignal('student.name', '');

/** Returns a signal with the response of `/api/me`, which is null until the server has responded. */
export function useMe() {
    useEffect(() => {
        if (!me.value) attempt(() => ask('GET', '/api/me')).then((response) => (me.value = response ?? null));
    }, []);
    return me;
}

/**
 * Prompts for the student's name if none is stored, and returns whether there is a name now. A student who followed a shared link
 * has skipped the home page.
 */
async function hasName() {
    if (!studentName.value.trim()) {
        const fields = [{ name: 'name', label: say('home.name'), required: true, hint: say('home.nameWhat') }];
        studentName.value = (await question({ title: say('home.title'), action: say('home.enter'), fields }))?.name ?? '';
    }
    return Boolean(studentName.value.trim());
}

/**
 * Creates a session, in the student's name if the user is a student. On failure, shows the reason and returns undefined.
 *
 * @param {string} path
 * @param {object} [desired]
 * @param {(message: string) => void} [onFull] shows that the host has no room
 * @returns {Promise<Session | undefined>}
 */
export async function createSession(path, desired = {}, onFull) {
    const isStudent = me.value?.role === 'student';
    if (isStudent && !(await hasName())) return undefined;
    const student = isStudent ? { id: studentId.value, name: studentName.value } : undefined;
    return attempt(async () => {
        try {
            return await ask('POST', path, { ...desired, student });
        } catch (refusal) {
            if (!(refusal instanceof Refusal)) throw refusal;
            if (refusal.status === 507 && onFull) onFull(describeFailure(refusal));
            else if (refusal.status === 423) showToast(say('home.locked'), 'bad');
            else if (refusal.status === 429) showToast(say('home.enough'), 'bad');
            else throw refusal;
            return undefined;
        }
    });
}
