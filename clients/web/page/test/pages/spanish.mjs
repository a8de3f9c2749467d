// The leader's sentences on the Spanish pages.
import { after, describe, test } from 'node:test';
import { choose, open, page, run, until } from '../shared.mjs';

describe('Spanish', () => {
    after(() => run('docker service rm idioma'));

    test("a problem's card has its cause, the task's error and its remedy in Spanish", async () => {
        await run('docker service create -d --no-resolve-image --stop-signal KILL --name idioma --update-failure-action rollback --rollback-monitor 1s busybox sleep 900');
        await until('/services/idioma/tasks', (tasks) => tasks[0]?.state === 'running');
        await run(`docker service update -d --args 'sh -c "exit 1"' idioma`);
        await until('/engine/services/idioma', (service) => service.UpdateStatus?.State === 'rollback_completed');
        await open();
        await choose('EN', 'Español');
        try {
            const card = page.locator('.trouble', { hasText: 'Servicio idioma: su actualización se revirtió: una tarea nueva ha fallado: terminó con el código 1' });
            await card.locator('p', { hasText: 'Despliega una versión corregida' }).locator('code', { hasText: 'panal service update idioma' }).waitFor();
        } finally {
            await choose('ES', 'English');
        }
    });
});
