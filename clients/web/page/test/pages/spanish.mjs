// The sentences of the leader and of deployments on the Spanish pages.
import { after, describe, test } from 'node:test';
import { choose, click, confirm, follow, open, page, run, until } from '../shared.mjs';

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

    test("a compose file's error, its changes and the lines of its deployment are in Spanish", async (context) => {
        context.after(() => run('docker stack rm idiomas || true'));
        /** @param {string} keys */
        async function review(keys) {
            await page.locator('.stack-editor .cm-content').click();
            await page.keyboard.press('Control+a');
            await page.keyboard.insertText(`services: {web: {image: busybox, stop_signal: KILL, deploy: {update_config: {monitor: 1s}}, ${keys}}}`);
            await click('Revisar los cambios');
        }
        await open('stacks');
        await follow('Deploy a stack');
        await page.getByLabel('Name of the stack').fill('idiomas');
        await choose('EN', 'Español');
        try {
            await review('comand: sleep 900');
            await page.locator('.notes li', { hasText: 'services.web.comand: no es una clave de la especificación; ¿querías decir command?' }).waitFor();
            await review('command: sleep 900');
            await page.locator('.difference .subject', { hasText: '+ el servicio idiomas_web' }).waitFor();
            await click('Desplegar');
            await page.locator('.deployment pre', { hasText: /Creando el servicio idiomas_web.*El stack idiomas funciona: 1 servicio, 1 tarea/s }).waitFor({ state: 'attached', timeout: 60_000 });
            await click('Eliminar');
            await confirm('Eliminar');
            await page.locator('.toast', { hasText: 'idiomas está eliminado' }).waitFor({ timeout: 60_000 });
        } finally {
            await choose('ES', 'English');
        }
    });
});
