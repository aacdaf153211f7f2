import { execFileSync } from 'node:child_process';
import { ConfigurationDraft, printConfiguration } from '@holdfast/formats';
import {
  applyChange,
  diffConfigurations,
  EMPTY_REVISIONED_CONFIGURATION,
  HoldfastError,
  type RevisionedConfiguration,
} from '@holdfast/model';
import { beforeEach, expect, test } from 'vitest';
import type { ShellHost } from '../../src/shell/shell-host.ts';
import { ShellSession } from '../../src/shell/shell-session.ts';

let state: RevisionedConfiguration;
let printed: string[];
let commands: string[];
let confirmed: boolean;
let session: ShellSession;
let host: ShellHost;
let editor: (text: string) => string;
let removed: string[];
const files = new Map<string, string>();

beforeEach(() => {
  state = EMPTY_REVISIONED_CONFIGURATION;
  printed = [];
  commands = [];
  confirmed = false;
  removed = [];
  editor = (text) => text.replace('Dummy', 'Stateful');
  host = {
    clusterName: 'shop',
    use: (shadow) => void commands.push(`use ${shadow ?? 'live'}`),
    shown: async (configuration) => configuration,
    secrets: async () => (name) => name === 'password',
    refuseReplacedSecrets: async () => {},
    fetch: async () => state,
    fetchForDisplay: async () => ({ base: state, isStale: false }),
    nodes: async () => [],
    advice: async () => [{ name: 'start', timeout: '20s' }],
    names: {
      resources: async () => ['web'],
      nodes: async () => ['n1'],
      objects: async () => ['web'],
      agents: async () => ['ocf:acme:vip'],
      describe: async () => undefined,
      agentOf: async () => undefined,
    },
    agents: async () => ({ errors: [], warnings: ['a: the agent recommends longer timeouts'] }),
    commit: async (base, draft) => {
      const change = diffConfigurations(
        base.configuration,
        draft.configuration(),
        (key) => base.revisions.get(key) ?? 0,
      );
      const next = applyChange(state, change);
      if (next instanceof HoldfastError) throw next;
      state = next;
      const operations = change.operations.map((each) => ({
        action: each.kind,
        kind: '',
        id: each.kind === 'put' ? 'x' : each.id,
      }));
      return { changed: true, applied: true, operations, notes: draft.notes, warnings: [] };
    },
    run: async (id, argv) => void commands.push([id, ...argv].join(' ')),
    confirm: async () => confirmed,
    print: (line) => void printed.push(line),
    read: async (file) => files.get(file) ?? '',
    write: (file, text) => void files.set(file, text),
    filter: (command, text) => execFileSync('/bin/sh', ['-c', command], { input: text, encoding: 'utf8' }),
    edit: (text) => {
      const remove = () => removed.push('kept.crm');
      return { text: editor(text), file: 'kept.crm', remove };
    },
  };
  session = new ShellSession(host);
});

const type = async (...lines: readonly string[]): Promise<void> => {
  for (const line of lines) await session.execute(line);
};
const configured = (): string => printConfiguration(state.configuration);

test('nothing is applied before commit, and the prompt marks pending changes', async () => {
  await type('configure', 'primitive a Dummy', 'primitive b Dummy');
  expect([configured(), session.prompt]).toEqual(['', 'crm(shop)configure*# ']);
  await type('show');
  expect(printed).toEqual(['primitive a Dummy', 'primitive b Dummy']);
  await type('commit');
  expect([configured(), session.prompt, state.counter]).toEqual([
    'primitive a Dummy\nprimitive b Dummy\n',
    'crm(shop)configure# ',
    1,
  ]);
});

test('diff shows the uncommitted changes as commit would make them, without secrets', async () => {
  await type('configure', 'alert old mail to x', 'commit');
  printed = [];
  await type('diff', 'primitive a Dummy params password=x', 'alert new mail to y', 'rename old kept', 'diff');
  const text = printed.join(' ').replace(/[\s\\+-]+/g, ' ');
  expect(text).toMatch(/^no uncommitted changes alert old mail to x primitive a .*password=[^x]+ alert/);
  expect(text).toMatch(/alert kept mail to x alert new mail meta send=incidents to y$/);
});

test('a statement may span several lines', async () => {
  await type('configure', 'primitive a Dummy \\');
  expect(session.prompt).toBe('   > ');
  await type('  op monitor interval=10s', 'commit');
  expect(configured()).toContain('op monitor interval=10s');
});

test('leaving with pending changes prompts, and commits only on yes', async () => {
  await type('configure', 'primitive a Dummy', 'up');
  expect(configured()).toBe('');
  confirmed = true;
  await type('configure', 'primitive a Dummy');
  expect(await session.execute('quit')).toBe(false);
  expect(configured()).toBe('primitive a Dummy\n');
});

test('an error leaves the pending changes intact', async () => {
  await type('configure', 'primitive a Dummy');
  await expect(session.execute('primitive')).rejects.toThrow('the id is missing');
  await expect(session.execute('delete nothing')).rejects.toThrow('object nothing not found');
  await type('commit');
  expect(configured()).toBe('primitive a Dummy\n');
});

test('a concurrent change is not overwritten', async () => {
  await type('configure', 'primitive a Dummy', 'commit', 'delete a');
  const draft = new ConfigurationDraft(state.configuration);
  draft.rename('a', 'b');
  const next = applyChange(state, diffConfigurations(state.configuration, draft.configuration()));
  if (next instanceof HoldfastError) throw next;
  state = next;
  await expect(session.execute('commit')).rejects.toThrow('was modified concurrently');
  await type('refresh', 'show');
  expect(printed.at(-1)).toBe('primitive b Dummy');
});

test('other levels run commands, either within the level or prefixed with its name', async () => {
  await type('resource', 'stop web', 'up', 'node standby n1', 'status', 'cd node', 'online n1');
  await type('attribute n1 set place "row 7"', 'up', 'configure primitive a Dummy params x="1 2"');
  expect(commands).toEqual([
    'resource:stop web',
    'node:standby n1',
    'tool crm_mon -1 -r',
    'node:online n1',
    'node:attribute n1 set place row 7',
    'configure primitive a Dummy params x="1 2"',
  ]);
});

test.each([
  ['set x "a \\"b\\" c"', 'set x a "b" c'],
  ["set x 'a \\n'", 'set x a \\n'],
  ['set x a\\ b"\\d"', 'set x a b\\d'],
  ['set x ""', 'set x '],
])('quotes and backslashes are parsed as in a shell: %s', async (typed, words) => {
  await type(`node attribute n1 ${typed}`);
  expect(commands).toEqual([`node:attribute n1 ${words}`]);
});

test('history keeps a time range, and top-level commands still work within that level', async () => {
  await type('history', 'limit 2h', 'node n1', 'status', 'limit "yesterday 22:30" 6:00', 'events');
  expect(commands).toEqual([
    'history',
    'history --all --node n1 --since 2h',
    'tool crm_mon -1 -r',
    'history --all --since yesterday 22:30 --until 6:00',
  ]);
});

test('completes the commands of the current level and the configured ids', async () => {
  expect(session.complete('conf')).toEqual(['configure']);
  await type('cib');
  expect(session.complete('u')).toEqual(['use', 'up']);
  await type('up');
  await type('configure', 'primitive webserver Dummy');
  expect(session.complete('prim')).toEqual(['primitive']);
  expect(session.complete('delete web')).toEqual(['webserver']);
});

test('erase removes everything except the nodes, and erase nodes removes the nodes', async () => {
  await type('configure', 'node n1', 'primitive a Dummy', 'erase', 'show', 'erase nodes');
  expect(printed).toEqual(['node n1']);
  await type('commit');
  expect(configured()).toBe('');
});

test('objects can be filtered, edited, saved to a file and loaded again', async () => {
  await type(
    'configure',
    'primitive a Dummy',
    'primitive b Dummy',
    'filter "sed s/Dummy/Delay/" a',
    'edit b',
  );
  await type('save all.crm', 'erase', 'load replace all.crm', 'show');
  expect(printed).toEqual(['primitive a Delay', 'primitive b Stateful']);
});

test('a syntax error in the editor preserves the edited file', async () => {
  await type('configure', 'primitive a Dummy', 'edit a');
  expect(removed).toEqual(['kept.crm']);
  editor = () => 'primitif a Dummy';
  await expect(session.execute('edit a')).rejects.toThrow();
  expect([removed, printed]).toEqual([['kept.crm'], ['your edits are saved in kept.crm']]);
});

test('single values are set by their path', async () => {
  await type('configure', 'node n1 attributes rack=1', 'property no-quorum-policy=stop');
  await type('primitive a Dummy params fake=1 op monitor interval=10s op monitor interval=20s');
  await type('set a.fake 2', 'set a.monitor.10s.interval 15s', 'set n1.rack 3');
  await type('get-property no-quorum-policy', 'show a n1');
  expect(printed.join('\n')).toMatch(
    /^stop\nnode n1 [\s\S]*rack=3[\s\S]*fake=2[\s\S]*interval=15s[\s\S]*interval=20s$/,
  );
  await expect(session.execute('set a.fake')).rejects.toThrow('missing value');
  await expect(session.execute('filter cat nobody')).rejects.toThrow('object nobody not found');
  await expect(session.execute('set a.nothing 1')).rejects.toThrow('value a.nothing not found');
  await expect(session.execute('set a.monitor.timeout 1')).rejects.toThrow('several operations match');
});

test('show changed lists only uncommitted objects', async () => {
  await type('configure', 'primitive a Dummy', 'commit', 'primitive b Dummy', 'show changed');
  expect(printed.at(-1)).toBe('primitive b Dummy');
});

test('preferences last for the session', async () => {
  await type('options', 'sort-elements false', 'show sort-elements', 'up');
  await type('configure', 'primitive b Dummy', 'primitive a Dummy', 'show');
  expect(printed).toEqual(['sort-elements "no"', 'primitive b Dummy', 'primitive a Dummy']);
  await type('up', 'options');
  await expect(session.execute('set nothing 1')).rejects.toThrow('unknown option "nothing"');
});

test('commands may be abbreviated if the abbreviation is unambiguous', async () => {
  await type('conf', 'prim a Dummy', 'prim b Dummy', 'del b', 'com');
  expect(configured()).toBe('primitive a Dummy\n');
  await expect(session.execute('p c Dummy')).rejects.toThrow('unknown statement "p"');
  await type('sh a*', 'up', 'conf prop x=1', 'res sto a');
  expect(printed.at(-1)).toBe('primitive a Dummy');
  expect(commands).toEqual(['configure property x=1', 'resource:stop a']);
});

test('a mistyped command neither empties the configuration nor leaves the level', async () => {
  await type('configure', 'primitive a Dummy');
  await expect(session.execute('erase a')).rejects.toThrow('erase nodes');
  await expect(session.execute('node')).rejects.toThrow('the name of the node is missing');
  await type('commit');
  expect(configured()).toBe('primitive a Dummy\n');
});

test.each(['quit', 'up', 'resource'])(
  'a script with a failed line does not commit implicitly on %s',
  async (leave) => {
    const warnings: string[] = [];
    const script = new ShellSession({ ...host, isScript: true, warn: (line) => void warnings.push(line) });
    for (const line of ['configure', 'primitive a Dummy']) await script.execute(line);
    await expect(script.execute('primitive')).rejects.toThrow();
    await script.execute(leave);
    expect(state.configuration.resources).toEqual([]);
    expect(warnings).toEqual(['some lines failed, so the uncommitted changes were not applied']);
  },
);

test('node server lists the host names', async () => {
  await session.execute('node server');
  await session.execute('node');
  await session.execute('server n1');
  expect(printed).toEqual(['n1', 'n1']);
  await expect(session.execute('server n9')).rejects.toThrow('n9');
});

test.each(['filter', 'filter ""'])('%s without a program changes nothing', async (line) => {
  await session.execute('configure');
  await session.execute('primitive web Dummy');
  await expect(session.execute(line)).rejects.toThrow('missing program');
  await session.execute('show');
  expect(printed.at(-1)).toBe('primitive web Dummy');
});

test.each(['add b after', 'add b c', 'remove a b', 'add b after a c'])(
  'modgroup g %s is rejected',
  async (words) => {
    await session.execute('configure');
    for (const id of ['a', 'b']) await session.execute(`primitive ${id} Dummy`);
    await session.execute('group g a');
    await expect(session.execute(`modgroup g ${words}`)).rejects.toThrow('modgroup GROUP');
  },
);

test('a group of groups is rejected immediately, and the draft stays usable', async () => {
  await session.execute('configure');
  for (const line of ['primitive a Dummy', 'primitive b Dummy', 'group g a']) await session.execute(line);
  await expect(session.execute('group h g b')).rejects.toThrow(
    'groups and bundles can contain only primitives',
  );
  await session.execute('show g');
  expect(printed.at(-1)).toBe('group g a');
});

test('events injected at the cibstatus level apply to simulations until they are reset', async () => {
  const lines = [
    'cib',
    'cibstatus',
    'node n1 unclean',
    'quorum false',
    'op start web generic n2',
    'simulate scores',
  ];
  for (const line of lines) await session.execute(line);
  const events = '--node-fail n1 --quorum false --op web_start_0@n2=1';
  expect(commands).toEqual([`simulate ${events} --scores`]);
  for (const line of ['up', 'configure', 'ptest', 'cibstatus load live', 'ptest'])
    await session.execute(line);
  expect(commands.slice(1)).toEqual([`simulate ${events}`, 'simulate']);
});

test('the assist level operates on the enclosing draft', async () => {
  const lines = [
    'configure',
    'primitive a Dummy',
    'primitive b Dummy',
    'assist',
    'weak-bond a b',
    'up',
    'commit',
  ];
  for (const line of lines) await session.execute(line);
  expect(printed).toContain('created: place-constraint-1');
  expect(printConfiguration(state.configuration)).toContain('colocation place-constraint-1');
  await session.execute('up');
  await expect(session.execute('assist')).rejects.toThrow('crm configure assist');
});

test('a stale configuration is shown, but never becomes the base of a draft', async () => {
  await session.execute('configure');
  await session.execute('primitive old ocf:heartbeat:Dummy');
  await session.execute('commit');
  const stale = state;
  host.fetchForDisplay = async () => ({ base: stale, isStale: true });
  host.fetch = () => Promise.reject(new HoldfastError('NO_LEADER'));
  printed = [];
  await session.execute('show');
  expect(printed.join('\n')).toContain('primitive old');
  await expect(session.execute('commit')).rejects.toMatchObject({ code: 'NO_LEADER' });
});

test.each([
  ['primitive b Dummy params motto=other', true],
  ['set a.motto other', true],
  ['filter "sed s/qu1et/other/"', true],
  ['alert chat slack to https://hooks.example.com/T0/B0/XYZ', true],
  ['primitive b Dummy op monitor interval=5s', false],
])('with the private parameter motto, "%s" may hold a secret: %s', async (line, expected) => {
  host.secrets = async () => (name) => name === 'motto';
  await type('configure', 'primitive a Dummy params motto=qu1et');
  expect(await session.mayHoldSecret(line)).toBe(expected);
});
