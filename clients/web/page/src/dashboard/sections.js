// The dashboard's sections, in the order of its menu.
import { Account } from '../account/Account.js';
import { Audit } from '../account/Audit.js';
import { Users } from '../account/Users.js';
import { html } from '../parts/html.js';
import { useDecisions } from '../picture/decisions.js';
import { Picture } from '../picture/Picture.js';
import { Routes } from '../routes/Routes.js';
import { pagesOf } from '../secrets/pages.js';
import { VolumePage } from '../volumes/VolumePage.js';
import { Volumes } from '../volumes/Volumes.js';
import { StackPage, Stacks } from '../stacks/Stacks.js';
import { say } from '../words.js';
import { NodePage, Nodes } from './Nodes.js';
import { Overview } from './Overview.js';
import { ServicePage } from './ServicePage.js';
import { Services } from './Services.js';

/** @param {{ cluster: import('./Dashboard.js').Cluster }} given */
function MapPage({ cluster }) {
    const decisions = useDecisions(cluster.scope, cluster.picture).value;
    return html`<h1 class="unseen">${say('dashboard.section.map')}</h1><${Picture} scope=${cluster.scope} live=${cluster.live} rights=${cluster.rights} link=${cluster.link} decisions=${decisions} />`;
}

/**
 * `All` is shown at `/KEY`, and `One` at `/KEY/NAME` and `/KEY/NAME/TAB`; both get `cluster`, `name` and `tab`.
 *
 * @type {{ key: string, icon: import('../parts/Icon.js').IconName, All: Function, One?: Function, needsRights?: boolean, needsAdmin?: boolean, needsSession?: boolean }[]}
 */
export const SECTIONS = [
    { key: '', icon: 'pulse', All: Overview },
    { key: 'stacks', icon: 'layers', All: Stacks, One: StackPage },
    { key: 'services', icon: 'box', All: Services, One: ServicePage },
    { key: 'nodes', icon: 'server', All: Nodes, One: NodePage },
    { key: 'volumes', icon: 'disk', All: Volumes, One: VolumePage },
    { key: 'routes', icon: 'globe', All: Routes },
    { key: 'secrets', icon: 'lock', ...pagesOf('secrets'), needsRights: true },
    { key: 'configs', icon: 'file', ...pagesOf('configs'), needsRights: true },
    { key: 'map', icon: 'grid', All: MapPage },
    { key: 'users', icon: 'people', All: Users, needsAdmin: true },
    { key: 'audit', icon: 'list', All: Audit, needsAdmin: true },
    { key: 'account', icon: 'person', All: Account, needsSession: true },
];
