// A project's environments, previews and stored settings, on a phone.
import { after, before, describe, test } from 'node:test';
import { createNotes } from '../notes.mjs';
import { open, page, run } from '../shared.mjs';
import { PHONE } from '../shop.mjs';

const notes = createNotes('busybox', run);
const desktop = page.viewportSize() ?? PHONE;

describe('environments', () => {
    before(async () => {
        await page.setViewportSize(PHONE);
        await notes.open();
    });
    after(async () => {
        await page.setViewportSize(desktop);
        await notes.close();
    });

    for (const [rule, step] of Object.entries({
        'a promotion shows its effect first, and production then serves the tested image': notes.promote,
        'a stored variable and a stored secret reach the service, and the file decides again once they are unset': notes.changeSettings,
        'visitors read the message while the maintenance lasts': notes.closeForMaintenance,
        'a week of requests stands beside the releases': notes.seeWeek,
    })) {
        test(rule, async () => {
            await open('stacks/notes-production');
            await step(page);
        });
    }
});
