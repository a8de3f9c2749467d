// node test/drawing.mjs: how long a change of the swarm takes to be seen in the picture, and how many frames a second
// the picture of 500 tasks on 50 simulated machines has while tasks move. PANAL_PLAY is the address of a server that runs.
import { begin, end, openBrowser } from './browser.mjs';

const CHANGES = 20;
const MACHINES = 50;
const TASKS = 500;
const SECONDS = 10;

/** @param {number[]} values @param {number} share */
const percentile = (values, share) => [...values].sort((a, b) => a - b)[Math.floor(values.length * share)]?.toFixed(0);

/** Drains a node and makes it active again. Each time counts from the request. @param {import('playwright-core').Page} page */
function timeChanges(page) {
    return page.evaluate(async (count) => {
        const engine = '/api/sessions/' + location.pathname.split('/')[2] + '/engine';
        const column = () => document.querySelector('[data-node]')?.textContent;
        const times = [];
        for (let i = 0; i < count; i++) {
            const [node] = await (await fetch(engine + '/nodes')).json();
            const before = column();
            const began = performance.now();
            const body = JSON.stringify({ ...node.Spec, Availability: i % 2 ? 'active' : 'drain' });
            const headers = { 'Content-Type': 'application/json' };
            const response = await fetch(`${engine}/nodes/${node.ID}/update?version=${node.Version.Index}`, { method: 'POST', headers, body });
            if (!response.ok) throw new Error(await response.text());
            while (column() === before) await new Promise((next) => requestAnimationFrame(next));
            times.push(performance.now() - began);
        }
        return times;
    }, CHANGES);
}

/** Replaces the session's swarm by a large one, in which all tasks of a machine move each half second. @param {import('playwright-core').WebSocketRoute} route */
function simulate(route) {
    const nodes = Array.from({ length: MACHINES }, (_, at) => ({
        id: 'n' + at, name: 'node' + at, role: at < 3 ? 'manager' : 'worker', leader: at === 0, state: 'ready', availability: 'active',
        reachability: at < 3 ? 'reachable' : '', address: '', cpus: 2, memory: 2 ** 32, version: '', labels: {},
    }));
    const services = [{ id: 'web', name: 'web', stack: '', mode: 'replicated', wanted: TASKS, running: TASKS, image: 'nginx:1', ports: [], networks: [], update: '', condition: 'healthy', failures: null }];
    let made = 0;
    /** @param {number} slot @param {number} machine */
    const task = (slot, machine) => ({
        id: 't' + made++, service: 'web', slot, node: 'n' + (machine % MACHINES), state: 'running', wanted: 'running', image: 'nginx:1',
        health: '', since: new Date().toISOString(), message: '', error: '',
    });
    const tasks = Array.from({ length: TASKS }, (_, at) => task(at + 1, at));
    route.connectToServer().onMessage((text) => {
        const message = JSON.parse(String(text));
        if (message.session || message.stats) route.send(text);
    });
    route.send(JSON.stringify({ picture: { at: new Date().toISOString(), reachable: true, message: '', nodes, services, tasks, networks: [] } }));
    let round = 0;
    setInterval(() => {
        const gone = tasks.filter((lostTask) => lostTask.slot % MACHINES === round % MACHINES);
        const moved = gone.map((lostTask, at) => (tasks[lostTask.slot - 1] = task(lostTask.slot, round + 5 * at + 1)));
        round++;
        route.send(JSON.stringify({ changes: { at: new Date().toISOString(), tasks: moved, gone: { tasks: gone.map((lostTask) => lostTask.id) } } }));
    }, 500).unref();
}

const { page, close } = await openBrowser({ viewport: { width: 1920, height: 1080 } });
await begin(page, '1 Manager');
await page.locator('[data-node]').waitFor();
const times = await timeChanges(page);
console.log(`from a request to the picture, ms: p50=${percentile(times, 0.5)} most=${percentile(times, 0.999)}`);

await page.routeWebSocket(/\/live$/, simulate);
await page.reload();
await page.locator('[data-task]').nth(TASKS - 1).waitFor();
const frames = await page.evaluate(async (seconds) => {
    const until = performance.now() + 1000 * seconds;
    let count = 0;
    for (; performance.now() < until; count++) await new Promise((next) => requestAnimationFrame(next));
    return count;
}, SECONDS);
console.log(`${TASKS} tasks on ${MACHINES} machines, frames a second: ${(frames / SECONDS).toFixed(0)}`);
await end(page);
await close();
