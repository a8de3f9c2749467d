// Exports the class's progress as a CSV file, which contains no session keys.
import { language, localize, say } from '../words.js';
import { csv } from './csv.js';

/** The title and the number of steps of a session's lesson. @param {Session} session @param {LessonSummary[]} lessons */
export function courseOf({ lesson }, lessons) {
    if (!lesson) return { title: '', steps: 0 };
    const known = lessons.find((course) => course.name === lesson.name);
    return known ? { title: localize(known.title), steps: known.steps } : { title: lesson.name, steps: Math.max(lesson.step, ...lesson.passed) + 1 };
}

/** Returns the text that says whether a step's check passed. @param {{ step: number, passed: boolean }} check */
export const verdictOf = ({ step, passed }) => say(passed ? 'class.check.passed' : 'class.check.failed', { step: step + 1 });

/** `2026-12-26 10:30:00` in the reader's zone, which spreadsheets take for a time. @param {string | number} at */
const localTime = (at) => new Date(at).toLocaleString('sv');

/**
 * Downloads a CSV file with one row of lesson progress for each session.
 *
 * @param {Session[]} sessions
 * @param {LessonSummary[]} lessons
 */
export function saveReport(sessions, lessons) {
    const head = ['student', 'session', 'began', 'lesson', 'step', 'done', 'steps', 'check', 'check.message', 'check.at'].map((key) => say('class.' + key));
    const rows = sessions.map((session) => {
        const { lesson } = session;
        const { title, steps } = courseOf(session, lessons);
        const progress = lesson ? [title, lesson.step + 1, lesson.passed.length, steps] : ['', '', '', ''];
        const check = lesson?.check ? [verdictOf(lesson.check), lesson.check.message, localTime(lesson.check.at)] : ['', '', ''];
        return [session.student, session.name, localTime(session.createdAt), ...progress, ...check];
    });
    const link = document.createElement('a');
    // Where the comma marks decimals, spreadsheets expect semicolons.
    link.href = URL.createObjectURL(new Blob([csv([head, ...rows], language.value === 'es' ? ';' : ',')], { type: 'text/csv' }));
    link.download = say('class.file', { date: localTime(Date.now()).slice(0, 10) });
    link.click();
    URL.revokeObjectURL(link.href);
}
