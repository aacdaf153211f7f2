// @module-tag system

/** Checks the configurations in examples/ against their documentation. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { metadataXml } from '@holdfast/agent-sdk';
import { checkAgents, type DescribedAgent, knownAgents, readConfiguration } from '@holdfast/formats';
import {
  type Configuration,
  EMPTY_CONFIGURATION,
  findSharedData,
  namedAgents,
  primitivesOf,
  validateConfiguration,
} from '@holdfast/model';
import { injectEvents, nodeLossForecast, settle, simulate } from '@holdfast/what-if';
import { beforeAll, describe, expect, test } from 'vitest';
import { collectValues, machinesText } from '../../../libraries/admin/src/example/collect-values.ts';
import { exampleNames, loadExample } from '../../../libraries/admin/src/example/example-files.ts';
import { fillExample } from '../../../libraries/admin/src/example/fill-example.ts';
import {
  forecastPlacement,
  formatPlacementForecast,
  newCluster,
  type SimulatedEvents,
} from '../../../libraries/admin/src/example/placement-forecast.ts';
import type { Example } from '../../../libraries/admin/src/example/read-example.ts';
import { readRunnableExample } from '../src/machines/example-commands.ts';

const ROOT = join(import.meta.dirname, '../../../..');
const OCF_ROOT = '/usr/lib/ocf';

/** Events that a README documents in addition to the loss of each node. */
const EVENTS: Readonly<Record<string, SimulatedEvents>> = {
  spares: {
    'n1, n2 lost': { nodesDown: ['n1', 'n2'] },
    'n1, n2, n3 lost': { nodesDown: ['n1', 'n2', 'n3'] },
  },
  'read-only-clones': { 'n4 joins': { nodesUp: ['n4'] } },
  'health-check': {
    'check fails on n1': { operations: ['check:0_monitor_5000@n1=1'] },
    'check fails on all': {
      operations: ['check:0_monitor_5000@n1=1', 'check:1_monitor_5000@n2=1', 'check:2_monitor_5000@n3=1'],
    },
  },
};

/** Values for the placeholders that have no default. */
const VALUES: Readonly<Record<string, string>> = {
  address: '192.0.2.10',
  address1: '192.0.2.10',
  address2: '192.0.2.11',
  booth_address: '192.0.2.20',
  database_address: '192.0.2.11',
  store_image: 'registry.example.com/store:1',
  timer: 'invoices.timer',
  unit: 'nginx',
  unit1: 'postfix',
  unit2: 'dovecot',
  clients: '192.0.2.0/24',
  check: 'ping -c 1 -W 1 192.0.2.1',
  servers: '192.0.2.21:8000 192.0.2.22:8000*2',
  poolers: 'app1 192.0.2.22:6432',
  name: 'www.example.com',
  dns_server: '192.0.2.53',
  assign: 'provider assign "$ADDRESS" "$SERVER"',
  query: 'provider show "$ADDRESS"',
  ids: 'n1=1 n2=2 n3=3',
  token: 'a token',
  definition: '/etc/guests/vm.xml',
  password: 'a "secret"',
  power_password: 'another one',
};

/** Builds the configuration of an example for the given nodes, with all placeholders filled in. */
async function configurationOf(example: Example, machines: readonly string[]): Promise<Configuration> {
  const power = machines.map((_, at) => `192.0.2.${101 + at}`).join(',');
  const device = example.name === 'read-only-clones' ? 'files.example.org:/srv' : '/dev/vg/data';
  const texts = [...(example.base ? [loadExample(example.base)] : []), example].map(async (each) => {
    const wanted = new Set(each.placeholders.map(({ name }) => name));
    const address = example.base && each !== example ? VALUES.database_address : VALUES.address;
    const all = Object.entries({ ...VALUES, address: address ?? '', power, device }).filter(([name]) =>
      wanted.has(name),
    );
    return fillExample(
      each,
      machines,
      await collectValues(each, { machines, given: new Map(all), log: () => {} }),
    );
  });
  return readConfiguration((await Promise.all(texts)).join('\n'));
}

describe.each(exampleNames())('the example %s', (name) => {
  const example = loadExample(name);
  const most = name === 'spares' ? 4 : 3;
  const machines = ['n1', 'n2', 'n3', 'n4'].slice(0, Math.min(most, example.machines.most));
  let configuration: Configuration;

  beforeAll(async () => {
    configuration = await configurationOf(example, machines);
  });

  test('is valid and matches the metadata of its agents', async () => {
    const { errors, warnings } = validateConfiguration(configuration, { nodes: machines });
    expect([...errors, ...warnings].map(({ problem }) => problem)).toEqual([]);
    const agents = await Promise.all([...namedAgents(configuration).keys()].map(describeOnce));
    const known = knownAgents(agents.filter((each) => each !== undefined));
    expect(checkAgents(configuration, known).map(({ problem }) => problem)).toEqual([]);
  });

  test('behaves as its README describes after the loss of each node', () => {
    const path = join(ROOT, 'examples', name, 'README.md');
    const text = readFileSync(path, 'utf8');
    const lines = formatPlacementForecast(forecastPlacement(configuration, machines, EVENTS[name]));
    const regenerated = text.replace(
      /^```\n {4,}n1(?: +n\d)*\n[^`]*^```$/m,
      () => `\`\`\`\n${lines.join('\n')}\n\`\`\``,
    );
    if (process.env.HOLDFAST_REWRITE === '1') writeFileSync(path, regenerated);
    else expect(text, 'write it anew with HOLDFAST_REWRITE=1').toBe(regenerated);
    expect(regenerated).toContain(lines[1]);
  });

  test('survives the loss of any one node, according to the status forecast', () => {
    const losses = nodeLossForecast(newCluster(configuration, machines));
    expect(machines.map((machine) => losses(machine))).toEqual(machines.map(() => []));
  });

  test('interrupts nothing on other nodes when a node fails or returns', () => {
    const all = newCluster(configuration, machines);
    const now = Number(all.header['execution-date']);
    // In these two examples, services are meant to move back to their preferred nodes.
    const expectedVerbs = ['mutual-takeover', 'spares'].includes(name)
      ? /^(?:Start|Move)/
      : /^(?:Start|Promote)/;
    const found = machines.flatMap((machine) => {
      const lost = settle(injectEvents(all, { nodesDown: [machine] }, now).information, now);
      const back = settle(injectEvents(lost.information, { nodesUp: [machine] }, now).information, now);
      return [...lost.decisions, ...back.decisions].filter(
        ({ verb, subject }) => !expectedVerbs.test(verb) && !subject.startsWith('power-'),
      );
    });
    expect(found.map(({ verb, subject, fromNode }) => `${verb} ${subject} ${fromNode}`)).toEqual([]);
  });

  if (existsSync(join(ROOT, 'examples', name, 'dev.sh')))
    test('has all the values that its development scenario needs', async () => {
      const { design, trial } = readRunnableExample(join(ROOT, 'examples', name))!;
      const count = trial.machines ?? Math.min(3, design.machines.most);
      const given = new Map([...trial.values, ['power', 'none']]);
      const values = await collectValues(design, {
        machines: machines.slice(0, count),
        given,
        log: () => {},
      });
      const text = fillExample(design, machines.slice(0, count), values);
      expect(
        readConfiguration(text)
          .resources.flatMap(primitivesOf)
          .map(({ id }) => id),
      ).toContain(trial.active);
      expect(trial.probeCommand).not.toBe('');
    });

  test('is listed in the table of examples', () => {
    const table = readFileSync(join(ROOT, 'examples/README.md'), 'utf8').replace(/ +/g, ' ');
    const count = machinesText(example).replace(' nodes', '');
    expect(table).toContain(`| [${name}](${name}/README.md) | ${count} | `);
  });
});

test('examples can be loaded into one cluster, except those that share services', () => {
  const idsOf = (name: string): string[] =>
    loadExample(name)
      .paragraphs.flatMap((each) => [...each.matchAll(/^(?!#|property )[a-z]+ (\S+)/gm)])
      .map(([, id = '']) => id)
      .filter((id) => id !== 'power-{machine}');
  const ids = exampleNames().flatMap((name) =>
    ['mutual-takeover', 'whole-stack'].includes(name) ? [] : [...new Set(idsOf(name))],
  );
  expect(ids.length).toBeGreaterThan(40);
  expect(ids.filter((id, at) => ids.indexOf(id) !== at)).toEqual([]);
});

test('the examples that a page names one after the other manage each data directory once', async () => {
  const machines = ['n1', 'n2', 'n3'];
  const pairs = exampleNames().flatMap((name) => {
    const readme = readFileSync(join(ROOT, 'examples', name, 'README.md'), 'utf8');
    const [, prerequisites = ''] = /^## Prerequisites\n(.*?)^## /ms.exec(readme) ?? [];
    const guides = [...prerequisites.matchAll(/\]\(\.\.\/\.\.\/(docs\/[\w-]+\.md)\)/g)].map(([, path = '']) =>
      readFileSync(join(ROOT, path), 'utf8'),
    );
    // `db create` makes what the example postgres has.
    const loaded = guides.flatMap((text) =>
      [...text.matchAll(/holdfast (?:example ([\w-]+)|db create)/g)].map(([, first = 'postgres']) => first),
    );
    return loaded.includes(name) ? [] : [...new Set(loaded)].map((first) => [first, name] as const);
  });
  expect(pairs).toContainEqual(['postgres', 'pgbouncer']);
  for (const pair of pairs) {
    const both = await Promise.all(pair.map((name) => configurationOf(loadExample(name), machines)));
    const resources = [
      ...new Map(both.flatMap((each) => each.resources).map((each) => [each.id, each])).values(),
    ];
    expect(findSharedData({ ...EMPTY_CONFIGURATION, resources }, machines), pair.join()).toEqual([]);
  }
});

test('the virtual IP does not return to a node until its failed health check passes again', async () => {
  const all = newCluster(await configurationOf(loadExample('health-check'), ['n1', 'n2']), ['n1', 'n2']);
  const failedAt = Number(all.header['execution-date']);
  const failed = settle(
    injectEvents(all, { operations: ['check:0_monitor_5000@n1=1'] }, failedAt).information,
    failedAt,
  );
  expect(failed.active.get('checked-address')?.nodes).toEqual(['n2']);
  // The failure has expired by this time, so n1 is retried when the other node is lost.
  const now = failedAt + 60;
  const header = { ...all.header, 'execution-date': String(now) };
  const { information } = injectEvents({ ...failed.information, header }, { nodesDown: ['n2'] }, now);
  const { playback } = simulate(information, {
    failures: [{ resource: 'check', task: 'start', intervalMs: 0, node: 'n1', rcCode: 1 }],
  });
  const done = playback.executed.filter(({ resource = '' }) => resource.startsWith('check'));
  expect(done.map(({ task, resource, failed: isFailed }) => [task, resource, isFailed])).toEqual([
    ['clear_failcount', 'check', false],
    ['start', 'check:0', true],
  ]);
});

test('a node that has no address in dns-name neither probes the record nor runs the service', async () => {
  const both = newCluster(await configurationOf(loadExample('dns-name'), ['n1', 'n2']), ['n1', 'n2']);
  const now = Number(both.header['execution-date']);
  const { information } = injectEvents(both, { nodesUp: ['n3'], nodesDown: ['n1', 'n2'] }, now);
  const onThird = simulate(information).playback.executed.filter(({ node }) => node === 'n3');
  const tasksOf = (id: string) => onThird.filter(({ resource }) => resource === id).map(({ task }) => task);
  expect([tasksOf('record'), tasksOf('named-server')]).toEqual([[], ['monitor']]);
});

const described = new Map<string, Promise<DescribedAgent | undefined>>();

/** Queries each agent only once, because some take half a second. */
function describeOnce(agent: string): Promise<DescribedAgent | undefined> {
  const found = described.get(agent) ?? describeAgent(agent);
  described.set(agent, found);
  return found;
}

/** Returns the metadata of an agent, or undefined if it is not installed or is a systemd unit. */
async function describeAgent(agent: string): Promise<DescribedAgent | undefined> {
  const [standard, provider = '', type = ''] = agent.split(':');
  if (standard === 'systemd') return undefined;
  if (provider === 'holdfast') {
    const module = await import(join(ROOT, 'resource-agents/ocf', type, `${type}.ts`));
    const found = Object.values(module).find((each) => (each as { name?: string } | null)?.name === type);
    return { agent, metadata: metadataXml(found as Parameters<typeof metadataXml>[0]), reads: [] };
  }
  const isFence = standard === 'stonith';
  const path = isFence ? `/usr/sbin/${provider}` : `${OCF_ROOT}/resource.d/${provider}/${type}`;
  if (!existsSync(path)) {
    console.log(`skipped: the parameters of ${agent} need ${path}`);
    return undefined;
  }
  const env = { ...process.env, OCF_ROOT };
  const words = isFence ? ['-o', 'metadata'] : ['meta-data'];
  const metadata = execFileSync(path, words, { encoding: 'utf8', env, stdio: ['ignore', 'pipe', 'ignore'] });
  return { agent, metadata, reads: [] };
}
