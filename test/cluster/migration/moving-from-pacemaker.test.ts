// @module-tag soak
// @module-tag exclusive

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import {
  installedMachinesSkipReason,
  SystemdCluster,
  type SystemdContainer,
} from '../../harness/containers/systemd-cluster.ts';
import { withToken } from '../../harness/guide-steps.ts';
import { cibOf, corosyncConf, startPacemaker } from '../../harness/products/pacemaker-machines.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { until } from '../../harness/timing.ts';
import { ReconnectingClient } from '../databases/fixtures/reconnecting-client.ts';

const DOCUMENT = readFileSync(
  fileURLToPath(new URL('../../../docs/moving-from-pacemaker.md', import.meta.url)),
  'utf8',
);
const WEB = addressOf('public', 100);
const DATABASE = addressOf('public', 101);
/**
 * The longest acceptable outage: far longer than a request on a busy host, and shorter than the change of cluster
 * manager. A shorter restart would still show in the PIDs and the number of connections.
 */
const MAX_OUTAGE_MS = 5000;

const primitive = (id: string, agent: string, params: Readonly<Record<string, string>>): string => {
  const [agentClass, ...rest] = agent.split(':');
  const type = `${rest.length > 1 ? `provider="${rest[0]}" ` : ''}type="${rest.at(-1)}"`;
  const pairs = Object.entries(params).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<primitive id="${id}" class="${agentClass}" ${type}><instance_attributes id="${id}-a">${pairs.join('')}
</instance_attributes><operations><op id="${id}-m" name="monitor" interval="2s" timeout="20s"/></operations></primitive>`;
};
const address = (id: string, ip: string): string =>
  primitive(id, 'ocf:heartbeat:IPaddr2', { ip, cidr_netmask: '24', nic: 'eth2' });
const PROGRAMS = '/usr/lib/postgresql/15/bin';
const KIND =
  '<meta_attributes id="power-meta"><nvpair id="power-kind" name="provides" value="power"/></meta_attributes>';
const RESOURCES = `
${primitive('power', 'stonith:fence_rack', { pcmk_host_list: 'm1 m2 m3', pcmk_host_check: 'static-list', socket: '/mnt/shared/power.sock' }).replace('<operations>', `${KIND}$&`)}
<group id="shop">${address('web-address', WEB)}${primitive('web', 'systemd:nginx', {})}</group>
<group id="data">${address('data-address', DATABASE)}${primitive('data-server', 'ocf:heartbeat:pgsql', {
  pgctl: `${PROGRAMS}/pg_ctl`,
  psql: `${PROGRAMS}/psql`,
  pgdata: '/srv/pg/data',
  socketdir: '/srv/pg',
  logfile: '/srv/pg/log',
})}</group>
<clone id="roles-clone"><meta_attributes id="r"><nvpair id="r-p" name="promotable" value="true"/></meta_attributes>
${primitive('roles', 'ocf:heartbeat:Stateful', {})}</clone>`;
/** Pins the database to m2, the only node that has its data. */
const CONSTRAINTS = `<rsc_location id="data-home" rsc="data" node="m2" score="INFINITY" resource-discovery="exclusive"/>`;
const MAKE_DATABASE = `install -d -o postgres /srv/pg && su postgres -c '${PROGRAMS}/initdb -N -D /srv/pg/data -A trust' &&
echo "unix_socket_directories = '/srv/pg'" >> /srv/pg/data/postgresql.conf &&
echo "listen_addresses = '*'" >> /srv/pg/data/postgresql.conf &&
echo 'host all all 10.77.0.0/16 trust' >> /srv/pg/data/pg_hba.conf`;
/** A client program that sends the web server a request on a new connection every 25 ms. */
const WEB_CLIENT = `const { get } = require('node:http');
const ask = () => {
  const again = () => setTimeout(ask, 25);
  get({ host: process.argv[1], timeout: 1000, agent: false }, (answer) => {
    answer.resume();
    answer.on('end', () => { console.log(answer.statusCode); again(); });
  }).on('timeout', function () { this.destroy(); }).on('error', again);
};
ask();`;

const PACEMAKER_STATUS = '/usr/sbin/crm_mon -1';

const missing = ['/usr/sbin/pacemakerd', '/usr/sbin/crm', '/usr/sbin/nginx', `${PROGRAMS}/psql`].find(
  (program) => !existsSync(program),
);
const reason = installedMachinesSkipReason() ?? (missing && `${missing} is missing`);
if (reason) console.warn(`moving from Pacemaker: skipped, ${reason}`);

describe.skipIf(reason)('migration of a running Pacemaker and Corosync cluster', () => {
  const cluster = new SystemdCluster();
  const { machines, network, power, shared } = cluster;
  const [m1, m2] = machines as [SystemdContainer, SystemdContainer, SystemdContainer];
  /** The times at which the clients got responses. Epoch milliseconds. */
  const answers = { web: [] as number[], database: [] as number[] };
  let connections = 0;
  let written = 0;
  let clients: { stop(): void }[] = [];
  let before = '';

  /** Runs the commands of a section of the document, each on its host. */
  async function runSection(title: string): Promise<string[]> {
    const section = DOCUMENT.slice(DOCUMENT.indexOf(`## ${title}`)).split('\n## ')[0]!;
    const outputs: string[] = [];
    const roles = await Promise.all(
      machines.map((each) => each.type('cat /run/resource-agents/Stateful-roles*')),
    );
    const promoted = machines[roles.findIndex((role) => role.includes('master'))]?.name ?? '';
    let token = '';
    for (const [, place, command = ''] of section.matchAll(/^ {4}(m\d|each) +(\S.*?)(?: {2,}.*)?$/gm)) {
      const chosen = place === 'each' ? machines : machines.filter(({ name }) => name === place);
      const line = withToken(command, token).replace('NODE', promoted).replace('master-ID', 'master-roles');
      const type = (machine: SystemdContainer): Promise<string> =>
        line === PACEMAKER_STATUS ? allOnline(machine) : machine.type(line);
      const texts = await Promise.all(chosen.map(type));
      token = /^holdfast cluster join (\S+)/m.exec(texts[0] ?? '')?.[1] ?? token;
      outputs.push(...texts);
    }
    return outputs;
  }

  /** Polls Pacemaker until it shows all nodes online. */
  function allOnline(machine: SystemdContainer): Promise<string> {
    return until('Pacemaker on every machine', 60_000, async () => {
      const text = await machine.type(PACEMAKER_STATUS);
      if (text.includes('Online: [ m1 m2 m3 ]')) return text;
      throw new Error(text);
    });
  }

  /** Returns the PIDs, addresses and state files of the services, which a restart would change. */
  function processes(): Promise<string> {
    const ask = `pgrep -x nginx -u root; pgrep -f '^${PROGRAMS}/postgres '; ip -brief -4 address show eth2
cd /run/resource-agents; grep . Stateful-roles*; stat -c %y Stateful-roles*`;
    return Promise.all(machines.map((machine) => machine.type(ask))).then((texts) => texts.join('\n'));
  }

  /** Returns the longest time without a response from `sinceMs` until now. */
  function longestSilenceMs(times: readonly number[], sinceMs: number): number {
    const seen = [sinceMs, ...times.filter((atMs) => atMs > sinceMs), Date.now()];
    return Math.max(...seen.slice(1).map((atMs, at) => atMs - seen[at]!));
  }

  async function expectUndisturbed(sinceMs: number): Promise<void> {
    expect(await processes()).toBe(before);
    const silences = [answers.web, answers.database].map((times) => longestSilenceMs(times, sinceMs));
    console.log(`longest without an answer: web ${silences[0]} ms, database ${silences[1]} ms`);
    expect(Math.max(...silences)).toBeLessThan(MAX_OUTAGE_MS);
    expect(connections).toBe(1);
    expect(power.executed).toEqual([]);
  }

  beforeAll(async () => {
    await cluster.open();
    writeFileSync(join(shared, 'corosync.conf'), corosyncConf(3));
    writeFileSync(join(shared, 'cib.xml'), cibOf(3, RESOURCES, CONSTRAINTS));
    await m2.type(MAKE_DATABASE);
    await startPacemaker(machines);
    await until('the services under Pacemaker', 60_000, async () => {
      const text = await m1.type('/usr/sbin/crm_mon -1 -r');
      const areThere = [/data-server.*Started m2/, /\sweb\s.*Started/, /Promoted: \[ m\d \]/];
      if (areThere.every((each) => each.test(text))) return true;
      throw new Error(text);
    });
    const server = network.followClient(process.execPath, ['-e', WEB_CLIENT, WEB], (status) => {
      if (status === '200') answers.web.push(Date.now());
    });
    const psql = [`${PROGRAMS}/psql`, '-qAt', `host=${DATABASE} user=postgres connect_timeout=2`];
    const database = new ReconnectingClient({
      start: () => {
        connections += 1;
        return network.spawnInteractive('stdbuf', '-oL', ...psql);
      },
      statement: () =>
        written === 0
          ? 'create table written (value integer); insert into written values (1) returning value;'
          : `insert into written values (${written + 1}) returning value;`,
      answerLines: 1,
      onResponse: (answer) => {
        if (Number(answer) !== written + 1) return false;
        written += 1;
        answers.database.push(Date.now());
        return true;
      },
      pauseMs: 25,
    });
    clients = [{ stop: () => server.kill('SIGKILL') }, database];
    await until('answers', 10_000, () => answers.web.length > 0 && answers.database.length > 0);
    before = await processes();
  });

  afterAll(async () => {
    for (const client of clients) client.stop();
    await cluster.close();
  });

  afterEach(async (context) => {
    if (context.task.result?.state !== 'fail') return;
    for (const machine of machines.filter(({ poweredOn }) => poweredOn))
      console.error(machine.name, await machine.type('journalctl -n 60 -o cat').catch(String));
  });

  test('Holdfast runs beside Pacemaker, finds the running resources and does not touch them', async () => {
    const sinceMs = Date.now();
    const [list = ''] = await runSection('Look first');
    expect(list).toMatch(/kept +cib\.xml:\d+ +primitive web \(systemd:nginx\)/);
    const outputs = await runSection('Both side by side');
    expect(outputs.at(-1)).toContain('m3 joined cluster shop');
    expect(await m1.type('holdfast maintenance off; true')).toMatch(/Pacemaker is managing resources/);
    await expectUndisturbed(sinceMs);
  });

  test('Holdfast takes over without an outage, including a resource that Pacemaker has moved meanwhile', async () => {
    const [, , m3] = machines;
    const isThere = async () => (await m3!.type('ip -brief address show eth2')).includes(`${WEB}/`);
    const goal = (await isThere()) ? 'm1' : 'm3';
    await m1.type(
      `/usr/sbin/crm_resource --move --resource shop --node ${goal} && /usr/sbin/crm_resource --wait`,
    );
    before = await processes();
    expect(await isThere()).toBe(goal === 'm3');
    const sinceMs = Date.now();
    const outputs = await runSection('Change over');
    expect(outputs.find((text) => text.includes('3 of 3 nodes online'))).toContain('in maintenance');
    expect(outputs.at(-1)).toMatch(/All \d+ resources are running/);
    expect(outputs.at(-1)).not.toContain('in maintenance');
    await expectUndisturbed(sinceMs);
  });

  test('Holdfast hands the resources back to Pacemaker without an outage', async () => {
    const sinceMs = Date.now();
    await runSection('Back to Pacemaker');
    await until('Pacemaker', 30_000, async () => {
      const text = await m1.type('/usr/sbin/crm_mon -1');
      if (/data-server.*Started m2/.test(text) && /power.*Started/.test(text)) return true;
      throw new Error(text);
    });
    await expectUndisturbed(sinceMs);
  });
});
