// @module-tag system

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { decodeText, formatCib, parseCib, printConfiguration, readConfiguration } from '@holdfast/formats';
import type { JsonText } from '@holdfast/history';
import { FENCING, overJson } from '@holdfast/in-memory-cluster';
import {
  applyChange,
  type Configuration,
  changeFromJson,
  changeToJson,
  diffConfigurations,
  type RevisionedConfiguration,
  revisionedConfigurationFromJson,
} from '@holdfast/model';
import { runProgram } from '@holdfast/pacemaker-tools';
import type { ApiRequest, ApiResponse } from '@holdfast/protocol';
import * as fc from 'fast-check';
import { afterAll, expect, test, vi } from 'vitest';
import { formatBrief } from '../../../packages/libraries/admin/src/status/format-brief.ts';
import { formatStatus } from '../../../packages/libraries/admin/src/status/format-status.ts';
import { paint } from '../../../packages/libraries/admin/src/status/terminal-colours.ts';
import { IncidentWorld } from '../../../packages/monitoring/alerts/test/incidents/incident-world.ts';
import { resource, SETTINGS } from '../../../packages/monitoring/metrics/test/cluster-fixtures.ts';
import { DaemonMetrics } from '../../../packages/programs/daemon/src/lifecycle/daemon-metrics.ts';
import { readLog } from '../../../packages/programs/daemon/src/logging/log-reading.ts';
import { EVERY_PIECE, oddText, SEED } from './odd-text.ts';
import { TextCluster } from './text-cluster.ts';

const folder = mkdtempSync(join(tmpdir(), 'holdfast-text-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** With a threshold, the repeated crashes of `app` do not delay its restart. */
const BASE = `${FENCING}\nprimitive app ocf:test:Dummy op monitor interval=1s meta migration-threshold=1000`;

/** Objects in which `TEXT` marks a field that takes any text. A refusal of one leaves the others to be tested. */
const OBJECTS = [
  `primitive a ocf:test:Dummy description=TEXT params p=TEXT meta note=TEXT op monitor interval=1h description=TEXT`,
  '# TEXT\nprimitive b ocf:test:Dummy',
  'primitive c ocf:test:Dummy params TEXT=1',
  'primitive d ocf:test:Dummy meta TEXT=1',
  'primitive e ocf:test:Dummy op TEXT interval=0',
  'primitive f ocf:test:TEXT meta target-role=Stopped',
  'primitive TEXT ocf:test:Dummy',
  'node n3 description=TEXT attributes rack=TEXT',
  'location l app rule 1: rack eq TEXT',
  'location l2 app rule 1: TEXT eq param{TEXT}',
  'rsc_ticket t TEXT: a loss-policy=freeze',
  'property $id=notes note=TEXT replication-of-app=TEXT maintenance-until=TEXT',
  'alert hook /bin/true attributes note=TEXT to TEXT',
  'role r description=TEXT read xpath:/cib',
  'bundle u podman image=TEXT TEXT=1 meta target-role=Stopped',
].map((each) => readConfiguration(each));

/** Returns the operations that put the objects, with the text in each marked field. Generated ids keep the mark. */
function changeWith(objects: Configuration, text: string): unknown {
  const change = changeToJson(diffConfigurations(readConfiguration(''), objects));
  const json = JSON.stringify(change).replaceAll('"TEXT"', () => JSON.stringify(text));
  return JSON.parse(json, (key, value) => (key === 'expectedRevision' ? undefined : value));
}

function requestsWith(text: string): ApiRequest[] {
  const author = { origin: text, by: { user: text, host: 'n1', command: text } };
  const attribute = (name: string, value: string, lifetime: 'reboot' | 'forever' = 'reboot') =>
    ({ kind: 'attribute', node: 'n2', name, value, lifetime, ...author }) as const;
  const parsed = [
    'fail-count-a#start_0',
    'last-failure-a#start_0',
    'master-app',
    'private:replication-of-app',
  ];
  return [
    ...OBJECTS.map((each) => ({ kind: 'change', change: changeWith(each, text), ...author }) as const),
    ...[...parsed, 'note', text].map((name) => attribute(name, text)),
    attribute(text, text, 'forever'),
    { kind: 'siteTicket', id: text, change: { note: text, expires: text, 'last-granted': text }, ...author },
    { kind: 'siteTicket', id: 'site', change: { [text]: '1' }, ...author },
    { kind: 'claim', name: text, copy: '', value: text, ...author },
    { kind: 'confirmFenced', node: text, operator: text, reason: text },
    { kind: 'drain', step: 'failed', id: text, problem: text, timeoutMs: 1000, ...author },
    { kind: 'fence', node: 'n3', action: 'reboot', ...author },
    { kind: 'fail', resource: text, node: 'n1', ...author },
  ];
}

function expectAcceptedOrExplained(response: ApiResponse): void {
  if (response.ok) return;
  expect(response.error.code).not.toMatch(/INTERNAL|TIMEOUT|NO_LEADER/);
  expect(`${response.error.message} ${response.error.why}`).not.toMatch(/undefined|\[object|native code/);
}

async function tool(cluster: TextCluster, program: string, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runProgram({ program, args, environment: {} }, cluster.viewOf('n2'));
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  return stdout;
}

/** Passes text through a file. */
const saved = (text: string) => decodeText(Buffer.from(text));
const withoutComments = (data: unknown) =>
  JSON.parse(
    JSON.stringify(data, (key, value) => (/^(comments|sectionOrder)$/.test(key) ? undefined : value)),
  );
const asXml = (configuration: Configuration) =>
  formatCib({ header: {}, configuration, status: { nodes: [], tickets: [] } });

function expectConfigurationReadable(configuration: Configuration): void {
  expect(asXml(parseCib(saved(asXml(configuration))).configuration)).toBe(asXml(configuration));
  const printed = printConfiguration(configuration);
  const again = printConfiguration(withoutComments(readConfiguration(saved(printed))));
  expect(again).toBe(printConfiguration(withoutComments(configuration)));
}

async function expectStatusReadable(cluster: TextCluster): Promise<void> {
  const status = await cluster.viewOf('n2').status();
  expect(status.ageMs).toBeLessThan(5000);
  expect(overJson(status)).toEqual(status);
  const format = { paint: paint(false), nowMs: 1_900_000_000_000, width: 100 };
  const lines = [...formatStatus(status, format), ...formatBrief(status, format)];
  const shown = `${lines.join('\n')}${await tool(cluster, 'crm_mon', '-1', '-A', '-f')}`;
  expect(
    shown.split('\n').filter((line) => /undefined|native code|NaN [a-z]+ ago|Invalid Date/.test(line)),
  ).toEqual([]);
  const member = {
    seen: cluster.viewOf('n2'),
    audits: [],
    network: { links: () => [] },
    early: { families: () => [] },
    timing: SETTINGS,
    observers: { completeStatus: () => status },
  };
  const metrics = await new DaemonMetrics({ configuration: SETTINGS, version: '1' }).text(member);
  const sample = /^(# [^\n]*|\w+(\{(\w+="([^"\\]|\\[\\"n])*",?)+\})? (-?[\d.e+-]+|[+-]Inf))$/;
  expect(
    metrics
      .trimEnd()
      .split('\n')
      .filter((line) => !sample.test(line)),
  ).toEqual([]);
}

/** Opens an incident that quotes an exit reason, and reads it back from a node's file. */
async function expectIncidentKept(text: string): Promise<void> {
  vi.useFakeTimers();
  const world = new IncidentWorld();
  try {
    await world.pass(10);
    const failure = {
      resource: 'app',
      node: 'n1',
      operation: 'start',
      rcCode: 1,
      failCount: 1,
      atMs: Date.now(),
    };
    const resources = [resource('app', [], { sinceMs: Date.now(), reason: text })];
    world.show({ resources, failures: [{ ...failure, exitReason: text }] });
    await world.pass(120);
    const open = world.openOn('n2');
    expect(open).toMatchObject([{ cause: expect.stringContaining(text.slice(0, 20)) }]);
    await world.stop('n2');
    world.start('n2');
    expect(world.openOn('n2')).toEqual(open);
    expect(world.received.map(({ incident }) => incident)).toEqual(open);
  } finally {
    await world.close();
    vi.useRealTimers();
  }
}

const parse = (json: JsonText) => JSON.parse([...json.pieces()].join(''));

async function restored(cluster: TextCluster, version: number): Promise<Configuration> {
  const { base, changes } = parse(await cluster.history.version(version));
  let state = revisionedConfigurationFromJson(base);
  for (const change of changes) state = applyChange(state, changeFromJson(change)) as RevisionedConfiguration;
  return state.configuration;
}

test('any text in any field is refused with a reason, or leaves every store and output readable', async () => {
  const cluster = new TextCluster(BASE, folder);
  const texts = [...EVERY_PIECE, ...(await fc.sample(oddText, { seed: SEED, numRuns: 2 }))];
  const documents: string[] = [];
  cluster.fenceWorks = false;
  for (const text of texts) {
    cluster.agentText = text;
    for (const request of requestsWith(text)) expectAcceptedOrExplained(cluster.ask(request));
    for (const node of cluster.where('app')) cluster.host(node).active.delete('app');
    cluster.run(1500);
    expect(cluster.status().failures).toContainEqual(expect.objectContaining({ exitReason: text }));
    await expectStatusReadable(cluster);
    documents.push(await tool(cluster, 'cibadmin', '-Q'), await tool(cluster, 'crm_mon', '--output-as=xml'));
    const { configuration, counter } = cluster.viewOf('n2').configuration();
    expectConfigurationReadable(configuration);
    expect(await restored(cluster, counter)).toEqual(configuration);
  }
  // An independent parser, because Holdfast's own accepts more than XML allows.
  const whole = `<all>${documents.join('').replace(/<\?xml[^>]*>/g, '')}</all>`;
  expect(whole.isWellFormed()).toBe(true);
  const lint = spawnSync('xmllint', ['--noout', '-'], { input: whole, encoding: 'utf8' });
  expect(lint.stderr ?? '').toBe('');

  const window = { sinceMs: 0, untilMs: 2_000_000_000_000 };
  const missingIn = (records: { output?: string }[]) =>
    texts.filter(
      (text) =>
        text.trim() !== '' &&
        !records.some(({ output }) => output?.trim().toWellFormed() === text.trim().toWellFormed()),
    );
  const { events } = parse(await cluster.history.read(window));
  expect(missingIn(events.map(({ fields }: { fields: object }) => fields))).toEqual([]);
  await cluster.history.stop();
  cluster.logger.flush();
  const { lines } = await readLog(cluster.logFile, window);
  expect(missingIn(lines.map((line) => JSON.parse(line)))).toEqual([]);
  await expectIncidentKept(texts.slice(0, 2).join(''));

  const before = cluster.viewOf('n2').configuration();
  expect([...cluster.host('n2').records.keys()].join()).toContain('snapshot');
  cluster.kill('n2', false);
  cluster.boot('n2');
  cluster.run(3000);
  expect(cluster.viewOf('n2').configuration()).toEqual(before);
});
