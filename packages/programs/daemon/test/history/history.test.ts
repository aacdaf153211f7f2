// @module-tag system

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import {
  applyChange,
  type ClusterInformation,
  changeFromJson,
  EMPTY_CONFIGURATION,
  EMPTY_REVISIONED_CONFIGURATION,
  HoldfastError,
  type RevisionedConfiguration,
  revisionedConfigurationFromJson,
} from '@holdfast/model';
import type { EventFields, EventName, HistoryReport, SupportReport, VersionReport } from '@holdfast/protocol';
import { Journal } from '@holdfast/store';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { EventSource } from '../../../../monitoring/history/src/event-source.ts';
import { History } from '../../../../monitoring/history/src/history.ts';
import { replicaNodesOf } from '../../../../monitoring/history/src/history-replicator.ts';
import type { JsonText } from '../../../../monitoring/history/src/json-text.ts';
import { packText, writeInput } from '../../../../monitoring/history/src/pack-input.ts';
import { readEvents } from '../../../../monitoring/history/src/read-events.ts';

/** The nodes and their histories. A node that is not in this map does not respond. */
const members = new Map<string, NodeRuntime>();
/** The nodes that the status shows as fenced. */
const off = new Set<string>();
/** The names of the nodes that were queried. */
let asked: string[] = [];
let directory: string;

interface NodeRuntime {
  readonly history: History;
  emit<Name extends EventName>(event: Name, fields: EventFields[Name], message?: string): void;
}

const logger = { log: () => undefined };
const nothing = { name: '', version: '', machine: {}, log: '', logProblem: null };

function start(self: string, place = self): NodeRuntime {
  const source = new EventSource({ onError: (error) => expect.fail(String(error)), wallMs: Date.now });
  const history = new History({
    folder: join(directory, place),
    self,
    source,
    logger,
    facts: async ({ logChars = 0 }) => ({ ...nothing, name: self, machine: { logChars } }),
    peers: {
      voters: () => ['n1', 'n2', 'n3'],
      members: () => [...members.keys()],
      status: async () => {
        const nodes = [...members.keys()].map((name) => ({
          name,
          state: off.has(name) ? 'fenced' : 'online',
        }));
        return { ok: true, value: { nodes } };
      },
      request: async ({ to, bytes }) => {
        asked.push(to);
        const member = members.get(to);
        if (!member) throw new Error('not connected');
        return member.history.answer(bytes);
      },
    },
  });
  const member: NodeRuntime = {
    history,
    emit: (event, fields, message = event) => source.onRecord({ level: 'info', event, message, fields }),
  };
  members.set(self, member);
  member.emit('booted', { node: self, incarnation: 1 });
  return member;
}

function parse<T>(text: JsonText): T {
  return JSON.parse([...text.pieces()].join('')) as T;
}

async function read(member: NodeRuntime, words?: readonly string[]): Promise<HistoryReport> {
  const query = { sinceMs: 0, untilMs: Date.now() + 1000, ...(words ? { words } : {}) };
  return parse(await member.history.read(query));
}

async function replicated(): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, 800));
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-history-'));
});

afterEach(async () => {
  for (const { history } of members.values()) await history.stop();
  members.clear();
  off.clear();
  rmSync(directory, { recursive: true, force: true });
});

test("a node's events remain available after it is gone, and each event is listed once", async () => {
  const [n1, n2] = [start('n1'), start('n2'), start('n3')];
  n1.emit('member-lost', { node: 'n9', incarnation: 4, unsafe: false });
  for (const member of members.values())
    member.emit('audit', { index: 17, who: 'alice', action: 'token for n4', reason: '', atMs: Date.now() });
  await replicated();
  expect((await read(n2, ['n9'])).events).toHaveLength(1);
  members.delete('n1');
  rmSync(join(directory, 'n1'), { recursive: true, force: true });
  const { events, heard, unheard } = await read(n2);
  expect(heard).toEqual(['n2', 'n3']);
  expect(unheard).toEqual(['n1']);
  expect(events.filter(({ event }) => event === 'member-lost')).toMatchObject([{ from: 'n1', id: 'n1.1.2' }]);
  expect(events.filter(({ event }) => event === 'audit')).toMatchObject([{ id: '17' }]);
  await n1.history.stop();
});

test('the loss of quorum that a non-voter could not replicate is shown after its restart', async () => {
  const isolated = start('n4');
  isolated.emit('quorum-lost', { node: 'n4', term: 2, missing: ['n1', 'n2', 'n3'] });
  await isolated.history.stop();
  const [n1] = [start('n1'), start('n2'), start('n3'), start('n4')];
  const { events, heard } = await read(n1);
  expect(events.filter(({ event }) => event === 'quorum-lost')).toMatchObject([{ from: 'n4' }]);
  expect(heard).toEqual(['n1', 'n2', 'n3']);
});

test('a query does not wait for a fenced node, because other nodes have copies of its events', async () => {
  const [n1, n2] = [start('n1'), start('n2'), start('n3')];
  n1.emit('running-twice', { resource: 'db', node: 'n1' });
  await replicated();
  off.add('n1');
  asked = [];
  const { events, ...rest } = await read(n2, ['running-twice']);
  expect(events).toMatchObject([{ from: 'n1' }]);
  expect([asked, rest]).toEqual([
    ['n3'],
    { heard: ['n2', 'n3'], unheard: ['n1'], copied: ['n1'], isCut: false },
  ]);
});

test('attribute events have their own journal on every node, so they do not evict other events', async () => {
  const [n1] = [start('n1'), start('n2'), start('n3')];
  n1.emit('attributes', { node: 'n1', changes: { pingd: '1' } });
  n1.emit('running-twice', { resource: 'db', node: 'n1' });
  await replicated();
  for (const { history } of members.values()) await history.stop();
  for (const member of ['n1', 'n2', 'n3']) {
    const [attributes = '', events = ''] = ['attributes', 'events'].map((name) =>
      readFileSync(join(directory, member, `${name}-00000001.log`), 'utf8'),
    );
    expect([attributes.includes('pingd'), events.includes('pingd')]).toEqual([true, false]);
    expect([attributes.includes('running-twice'), events.includes('running-twice')]).toEqual([false, true]);
  }
});

test('the logs of many nodes share the size limit of one support report', async () => {
  const [n1] = Array.from({ length: 40 }, (_, at) => start(`n${at + 1}`));
  const payloads = parse<SupportReport>(await n1!.history.support({ sinceMs: 0, untilMs: 9 }));
  const chars = Object.values(payloads.members).map((member) => Number(member?.machine.logChars));
  expect(chars).toHaveLength(40);
  expect(Math.min(...chars)).toBeGreaterThan(500_000);
  expect(chars.reduce((sum, each) => sum + each, 0)).toBeLessThan(40 * 1024 * 1024);
});

test('a read that reaches its time limit returns the newest events', async () => {
  const journal = new Journal({
    ...{ folder: directory, name: 'events', totalBytes: 1_000_000, segmentBytes: 100 },
    onProblem: () => undefined,
  });
  for (const atMs of [1, 2, 3]) {
    journal.append({ kind: 'e', atMs, id: `${atMs}`, text: `"${'x'.repeat(200)}"` });
    await journal.flush();
  }
  const wanted = { sinceMs: 0, untilMs: 9 };
  const times = async (withinMs?: number) => {
    const { lines, isCut } = await readEvents([journal], wanted, withinMs);
    return [lines.map(({ atMs }) => atMs), isCut];
  };
  expect(await times(0)).toEqual([[3], true]);
  expect(await times()).toEqual([[1, 2, 3], false]);
});

test('a query by name selects whole names only', async () => {
  const n1 = start('n1');
  for (const node of ['web', 'web-backup', 'web10', 'web:1']) n1.emit('attributes', { node, changes: {} });
  const answer = await n1.history.read({ sinceMs: 0, untilMs: Number.MAX_SAFE_INTEGER, names: ['web'] });
  const { events } = JSON.parse([...answer.pieces()].join('')) as HistoryReport;
  expect(events.map(({ fields }) => fields.node).sort()).toEqual(['web', 'web:1']);
});

test('a configuration version that cannot be stored is not fatal, and the next one is stored', async () => {
  const n1 = start('n1');
  const broken = { index: 1, records: [], isLarge: false, before: null, after: { counter: 1 } };
  n1.history.configured(broken as unknown as Parameters<History['configured']>[0]);
  commit(n1, EMPTY_REVISIONED_CONFIGURATION, 'one');
  expect(await version(n1, 1)).toEqual({ base: 0, changes: 1 });
});

test('passwords in events are masked before they are stored', async () => {
  const n1 = start('n1');
  n1.emit('attributes', { node: 'n1', changes: { admin_password: 'hunter2', pingd: '1' } });
  const { events } = await read(n1);
  expect(events.at(-1)?.fields).toMatchObject({ changes: { admin_password: '******', pingd: '1' } });
  const texts = readdirSync(join(directory, 'n1')).map((file) =>
    readFileSync(join(directory, 'n1', file), 'utf8'),
  );
  expect(texts.join()).not.toContain('hunter2');
});

test('a node whose history directory is unusable keeps working, and malformed requests are rejected', async () => {
  writeFileSync(join(directory, 'n1'), 'no folder');
  const n1 = start('n1');
  expect((await read(n1)).events).toEqual([]);
  await expect(n1.history.answer(Buffer.from('{"kind":"delete"}'))).rejects.toThrow('kind');
  await expect(n1.history.answer(Buffer.from('no json'))).rejects.toThrow('JSON');
  await expect(n1.history.input('../../etc/passwd')).rejects.toThrow('not found on any node');
});

/** Commits a resource whose password is `value`, and returns the new configuration. */
function commit(
  member: NodeRuntime,
  before: RevisionedConfiguration,
  value: string,
  id = 'db',
): RevisionedConfiguration {
  const params = [{ id: `${id}-p`, rules: [], pairs: [{ id: `${id}-1`, name: 'password', value }] }];
  const resource = { kind: 'primitive', id, class: 'ocf', provider: 'x', type: 'db', params };
  const change = {
    operations: [
      {
        kind: 'put',
        entity: { kind: 'resource', value: { ...resource, meta: [], operations: [], utilization: [] } },
      },
    ],
  };
  const after = applyChange(before, changeFromJson(change));
  if (after instanceof HoldfastError) throw after;
  const records = [{ action: 'configure', who: 'alice', reason: `set ${after.counter}`, atMs: Date.now() }];
  member.history.configured({ index: after.counter, before, after, change, isLarge: false, records });
  return after;
}

async function version(member: NodeRuntime, wanted: number): Promise<{ base: number; changes: number }> {
  const { base, changes } = parse<VersionReport>(await member.history.version(wanted));
  return { base: revisionedConfigurationFromJson(base).counter, changes: changes.length };
}

test('every configuration version can be reconstructed from any node that stored it', async () => {
  const [n1, n2] = [start('n1'), start('n2')];
  let state = EMPTY_REVISIONED_CONFIGURATION;
  for (const value of ['one', 'two', 'three']) state = commit(n1, state, value);
  expect(await version(n1, 2)).toEqual({ base: 0, changes: 2 });
  expect(await version(n2, 3)).toEqual({ base: 0, changes: 3 });
  await expect(version(n2, 9)).rejects.toThrow('version 9 not found on any node');
  const events = (await read(n2)).events.filter(({ event }) => event === 'audit');
  expect(events.map(({ id, fields }) => [id, fields.who, fields.version])).toEqual([
    ['v1', 'alice', 1],
    ['v2', 'alice', 2],
    ['v3', 'alice', 3],
  ]);
  expect(JSON.stringify(events)).not.toContain('three');
  // After a restart, the daemon first stores a full configuration as the new base.
  await n1.history.stop();
  const again = start('n1');
  state = commit(again, state, 'four');
  expect(await version(again, 4)).toEqual({ base: 3, changes: 1 });
  expect(await version(again, 2)).toEqual({ base: 0, changes: 2 });
});

test('a configuration that is too large is not archived, but its audit event and older versions are kept', async () => {
  const n1 = start('n1');
  const small = commit(n1, EMPTY_REVISIONED_CONFIGURATION, 'x'.repeat(1000));
  let state = small;
  for (let n = 2; n <= 50; n++) state = commit(n1, state, 'x'.repeat(250_000), `r${n}`);
  commit(n1, state, 'small', 'r2');
  await expect(version(n1, 51)).rejects.toThrow('version 51 not found on any node');
  expect(await version(n1, 1)).toEqual({ base: 0, changes: 1 });
  expect((await read(n1, ['"version":'])).events).toHaveLength(51);
});

test('a replacement node fetches the earlier history from its peers', async () => {
  start('n1');
  const n2 = start('n2');
  n2.emit('running-twice', { resource: 'db', node: 'n2' });
  await n2.history.stop();
  members.delete('n3');
  const source = new EventSource({ onError: (error) => expect.fail(String(error)), wallMs: Date.now });
  const { CatchUp } = await import('../../../../monitoring/history/src/catch-up.ts');
  const taken: unknown[] = [];
  const catchUp = new CatchUp({
    self: 'n3',
    source,
    journals: [],
    peers: {
      voters: () => ['n1', 'n2', 'n3'],
      members: () => [],
      status: async () => ({ ok: true, value: { nodes: [] } }),
      request: ({ to, bytes }) => members.get(to)!.history.answer(bytes),
    },
    store: (lines) => void taken.push(...lines),
    pauseMs: 1,
  });
  const fields = { leader: 'n2', term: 2 };
  source.onRecord({ level: 'info', event: 'leader-changed', message: '', fields });
  await expect.poll(() => JSON.stringify(taken)).toContain('running-twice');
  catchUp.stop();
});

test('the input of a transition is stored without passwords, and can be read from any node', async () => {
  const [n1, n2] = [start('n1'), start('n2')];
  const pair = { id: 'a', name: 'passwd', value: 'hunter2' };
  const input = {
    header: { 'have-quorum': '1' },
    configuration: { ...EMPTY_CONFIGURATION, options: [{ id: 'o', rules: [], pairs: [pair] }] },
    status: { nodes: [], tickets: [] },
  } as unknown as ClusterInformation;
  const steps = writeInput(input);
  let step = steps.next();
  while (!step.done) step = steps.next();
  const packed = await packText(step.value);
  expect(gunzipSync(packed).toString()).not.toContain('hunter2');
  n1.history.storeInput('3.12', packed);
  members.delete('n1');
  await expect
    .poll(async () => parse(await n2.history.input('3.12')))
    .toMatchObject({ header: { 'have-quorum': '1' } });
  await n1.history.giveUpSpace();
  expect(readdirSync(join(directory, 'n1/inputs'))).toEqual([]);
  await n1.history.stop();
});

test("a node's events are replicated to the next three nodes", () => {
  expect(replicaNodesOf('n2', ['n1', 'n2', 'n3', 'n4', 'n5'])).toEqual(['n3', 'n4', 'n5']);
  expect(replicaNodesOf('n4', ['n1', 'n2', 'n3', 'n4', 'n5'])).toEqual(['n5', 'n1', 'n2']);
  expect(replicaNodesOf('n1', ['n1'])).toEqual([]);
});
