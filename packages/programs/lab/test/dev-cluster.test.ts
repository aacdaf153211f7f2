import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StatusReport } from '@holdfast/client';
import { EXIT } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import {
  clearDirectory,
  type DevClusterRecord,
  isSupervised,
  layOutNodes,
  refuseSecondCluster,
  writeDevRecord,
} from '../../../libraries/admin/src/dev-cluster/dev-layout.ts';
import { processStartTime } from '../../../libraries/admin/src/dev-cluster/marked-processes.ts';
import { fillTemplate } from '../src/dev-cluster.ts';
import { TimelineRecorder } from '../src/failover-timeline.ts';
import { runDev } from '../src/run-dev.ts';
import { findOverlappingInstances, type PollSample } from '../src/service-poller.ts';
import { statusLines } from '../src/status-line.ts';

describe('layout of a development cluster', () => {
  test('gives each node its own addresses, directory and process marker', () => {
    const members = layOutNodes({ directory: '/tmp/x', nodes: 2, subnet: 10, links: 2 });
    expect(members.map((member) => member.addresses)).toEqual([
      ['127.0.10.1:7420', '127.0.11.1:7420'],
      ['127.0.10.2:7420', '127.0.11.2:7420'],
    ]);
    expect(members[0]!.marker).toMatch(/^[0-9a-f]{8}\/n1$/);
    expect(members[0]!.socket).toBe('/tmp/x/n1/holdfast.sock');
  });

  test("keeps socket paths within the system's length limit, even in deep directories", () => {
    const [member] = layOutNodes({ directory: `/tmp/${'deep/'.repeat(30)}`, nodes: 1, subnet: 10 });
    expect(Buffer.byteLength(member!.socket)).toBeLessThanOrEqual(107);
    expect(member!.pidFile.replace('holdfastd.pid', 'holdfast.sock')).toBe(member!.socket);
  });
});

test('a new cluster clears its directory only if that contains nothing but a previous cluster', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-clear-'));
  try {
    for (const name of ['n1', 'data', 'kept.json']) mkdirSync(join(directory, name));
    writeFileSync(join(directory, 'thesis.txt'), 'mine');
    expect(() => clearDirectory(directory)).toThrow(/thesis\.txt/);
    expect(readdirSync(directory)).toHaveLength(4);
    rmSync(join(directory, 'thesis.txt'));
    clearDirectory(directory);
    expect(existsSync(directory)).toBe(false);
    mkdirSync(join(directory, 'data'), { recursive: true });
    expect(() => clearDirectory(directory)).toThrow(/data/);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});

test.each([['--help'], ['-h'], ['help'], ['tour', '-h']])('%s prints the usage', async (...words) => {
  const printed: string[] = [];
  expect(await runDev(words, (line) => printed.push(line))).toBe(EXIT.ok);
  expect(printed.join()).toContain('usage: holdfast dev');
});

test('an unknown command prints the usage, even without a cluster', async () => {
  const printed: string[] = [];
  expect(await runDev(['strat', '--dir', '/nonexistent'], (line) => printed.push(line))).toBe(EXIT.usage);
  expect(printed.join()).toContain('usage: holdfast dev');
});

test('stops a cluster whose supervisor was killed without signalling the process that reused its pid', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-left-'));
  try {
    const record = {
      supervisorPid: process.ppid,
      supervisorStart: '1',
      members: [],
    } as unknown as DevClusterRecord;
    expect(isSupervised(record)).toBe(false);
    const running = { ...record, supervisorStart: processStartTime(process.ppid) };
    expect(isSupervised(running)).toBe(true);
    writeDevRecord(directory, running);
    expect(() => refuseSecondCluster(directory)).toThrow('stop it (holdfast dev stop)');
    writeDevRecord(directory, record);
    refuseSecondCluster(directory);
    expect(await runDev(['stop', '--dir', directory], () => undefined)).toBe(EXIT.ok);
    expect(readdirSync(directory)).toEqual([]);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});

test('stop returns only after the supervisor has exited', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-ending-'));
  const script =
    "process.on('SIGTERM', () => setTimeout(() => process.exit(), 300)); console.log(); setInterval(() => 0, 99)";
  const supervisor = spawn(process.execPath, ['--eval', script], { stdio: ['ignore', 'pipe', 'inherit'] });
  try {
    await once(supervisor.stdout, 'data');
    const supervisorPid = supervisor.pid!;
    const record = { supervisorPid, supervisorStart: processStartTime(supervisorPid), members: [] };
    writeDevRecord(directory, record as unknown as DevClusterRecord);
    expect(await runDev(['stop', '--dir', directory], () => undefined)).toBe(EXIT.ok);
    expect(processStartTime(supervisorPid)).toBeUndefined();
  } finally {
    supervisor.kill('SIGKILL');
    rmSync(directory, { recursive: true, force: true });
  }
});

test('placeholders in braces are substituted, except in comments and if they have no value', () => {
  const text = '# {data} is a folder\nprimitive a params x="{data}" y="{other}"';
  expect(fillTemplate(text, { data: '/d' })).toBe(
    '# {data} is a folder\nprimitive a params x="/d" y="{other}"',
  );
  expect(() => fillTemplate(text, { data: "/it's" })).toThrow('without quotes');
});

describe('the external client', () => {
  const sample = (instance: string | null): PollSample => ({
    atMs: 0,
    identity: instance === null ? null : { node: instance[0]!, startId: instance },
  });

  test('accepts a handover, a gap and a restart', () => {
    expect(findOverlappingInstances(['a1', 'a1', null, 'b1', 'b2', null, 'a2'].map(sample))).toEqual([]);
  });

  test('reports an instance that responds after another one has taken over', () => {
    expect(findOverlappingInstances(['a1', 'b1', 'a1', 'b1'].map(sample))).toEqual(['a a1', 'b b1']);
  });
});

function statusOf(
  node: string,
  web: { role: string; nodes: string[]; copies?: object[] },
  fencing: object = {},
): StatusReport {
  return {
    quorate: true,
    leader: 'n2',
    nodes: [
      { name: 'n1', state: node },
      { name: 'n2', state: 'online' },
    ],
    resources: [{ id: 'web', failed: false, blocked: false, ...web }],
    fencing: { pending: [], history: [], ...fencing },
    warnings: [],
  } as unknown as StatusReport;
}

test('a container cluster rejects unsupported commands and lists the hosts that can be entered', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-dev-'));
  try {
    const members = layOutNodes({ directory, nodes: 2, subnet: 0 });
    writeDevRecord(directory, { supervisorPid: process.pid, members, machinesPid: process.pid });
    const problemOf = (...words: string[]): Promise<string> =>
      runDev(['--dir', directory, ...words], () => undefined).then(
        () => '',
        (error: Error) => error.message,
      );
    expect(await problemOf('fail', 'web')).toContain('containers support only kill, cut and heal');
    expect(await problemOf('kill', 'n7')).toContain('node n7 not found');
    expect(await problemOf('enter')).toContain('specify where to run the command: n1, n2, client');
    expect(await problemOf('enter', 'n7', 'ls')).toContain('node n7 not found');
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});

test('a command in a directory without a development cluster says so', async () => {
  await expect(runDev(['--dir', '/nonexistent', 'enter', 'n1'], () => undefined)).rejects.toMatchObject({
    code: 'NOT_CONNECTED',
    why: 'no development cluster is running in /nonexistent',
    action: expect.stringContaining('--dir'),
    exitCode: EXIT.notConnected,
  });
});

test('the timeline records each step once, in failover order', () => {
  const options = { victim: 'n1', resource: 'web', faultMs: performance.now(), faultWallMs: 1000 };
  const recorder = new TimelineRecorder(options);
  const here = { role: 'Started', nodes: ['n1'] };
  const there = { role: 'Started', nodes: ['n2'] };
  const old = { history: [{ target: 'n1', atMs: 999, state: 'done' }] };
  const fencing = { history: [{ target: 'n1', atMs: 1001, state: 'done' }] };
  recorder.observe(statusOf('online', here, old));
  expect(recorder.timeline).toEqual({});
  recorder.observe(
    statusOf('unclean', { role: 'Stopped', nodes: [] }, { pending: [{ target: 'n1', atMs: 1001 }] }),
  );
  recorder.observe(statusOf('fenced', { role: 'Starting', nodes: ['n2'] }, fencing));
  expect(Object.keys(recorder.timeline)).toEqual(['detected', 'fencingAsked', 'fencingProven', 'starting']);
  recorder.observe(statusOf('fenced', there, fencing));
  recorder.observe(statusOf('online', there, fencing));
  expect(Object.keys(recorder.timeline).slice(4)).toEqual(['started', 'rejoined']);
});

test('the short status lists the resources that are not running', () => {
  expect(statusLines(statusOf('unclean', { role: 'Stopped', nodes: [] }))).toEqual([
    'quorate | n1 unclean | n2 online, leader',
    '  nowhere: web Stopped',
  ]);
  const copies = [
    { node: 'n1', role: 'Unpromoted' },
    { node: 'n2', role: 'Promoted' },
  ];
  expect(statusLines(statusOf('online', { role: 'Promoted', nodes: ['n1', 'n2'], copies })).slice(1)).toEqual(
    ['  on n1: web Unpromoted', '  on n2: web Promoted'],
  );
});
