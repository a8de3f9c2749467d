// Who uses this browser.
import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { question } from '../parts/dialogs.js';
import { kept } from '../parts/kept.js';
import { attempt, tell } from '../parts/toasts.js';
import { ask, Refusal } from '../server.js';
import { say } from '../words.js';

const me = signal(/** @type {Me | null} */ (null));

/** Tells this browser from the others of a class, which may all have one address. */
const studentId = kept('student.id', crypto.getRandomValues(new Uint32Array(4)).join('-'));
export const studentName = kept('student.name', '');

/** Null until the server has answered. */
export function useMe() {
    useEffect(() => {
        if (!me.value) attempt(() => ask('GET', '/api/me')).then((response) => (me.value = response ?? null));
    }, []);
    return me;
}

/** Asks a student who has come by another's link, and so has not seen the first page. */
async function hasName() {
    if (!studentName.value.trim()) {
        const fields = [{ name: 'name', label: say('home.name'), required: true, hint: say('home.nameWhat') }];
        studentName.value = (await question({ title: say('home.title'), action: say('home.enter'), fields }))?.name ?? '';
    }
    return Boolean(studentName.value.trim());
}

/**
 * Creates a session, in a student's name if this is a student, or says why not.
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
            if (refusal.status === 507 && onFull) onFull(refusal.message);
            else if (refusal.status === 423) tell(say('home.locked'), 'bad');
            else if (refusal.status === 429) tell(say('home.enough'), 'bad');
            else throw refusal;
            return undefined;
        }
    });
}
