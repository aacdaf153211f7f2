// @module-tag soak
// @module-tag slow

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StatusReport } from '@holdfast/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { findMember } from '../../../packages/libraries/admin/src/dev-cluster/dev-layout.ts';
import { clientOf, failResource, killNode } from '../../../packages/programs/lab/src/dev-faults.ts';
import { runDev } from '../../../packages/programs/lab/src/run-dev.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { HOLDFAST } from '../../harness/paths.ts';
import { pause, until } from '../../harness/timing.ts';

/** A fence device and two services that prefer different nodes. */
const CONFIGURATION = `
property no-quorum-policy=stop
primitive fence stonith:fence_dev \\
    params directory="{cluster}" marker="{marker}" pid_file="%n/holdfastd.pid" pcmk_host_list="{members}" \\
    op monitor interval=60s timeout=20s
primitive web ocf:holdfast:service params command="exec sleep 100000" op monitor interval=1s timeout=10s
primitive db ocf:holdfast:service params command="exec sleep 100001" op monitor interval=1s timeout=10s
location web-on-n2 web 100: n2
location db-on-n1 db 100: n1
`;

const example = mkdtempSync(join(tmpdir(), 'holdfast-story-'));
let cluster: LoopbackCluster;

beforeAll(async () => {
  writeFileSync(join(example, 'cluster.crm'), CONFIGURATION);
  cluster = await startLoopbackCluster({ example });
  await awaitSettled();
});

afterAll(async () => {
  await cluster?.close();
  rmSync(example, { recursive: true, force: true });
});

/** Runs a `holdfast` command on a node and returns its output. */
function holdfast(line: string, member = 'n1'): string {
  const program = HOLDFAST;
  const env = { ...process.env, HOLDFAST_SOCKET: findMember(cluster.record, member).socket };
  const { status, stdout, stderr } = spawnSync(program, line.split(' '), { encoding: 'utf8', env });
  if (status !== 0) throw new Error(`holdfast ${line}: ${stdout}${stderr}`);
  return stdout;
}

/** Waits until the cluster is healthy and idle, then pauses so that later events form a separate incident. */
async function awaitSettled(): Promise<StatusReport> {
  const status = await until('the cluster to be at rest', 60_000, async () => {
    for (const member of cluster.record.members) {
      const now = await clientOf(member)
        .status({ timeoutMs: 1000 })
        .catch(() => undefined);
      const isWell =
        now?.quorate &&
        now.transition?.state === 'idle' &&
        now.nodes.every(({ state }) => state === 'online') &&
        now.resources.every(({ nodes, failed }) => nodes.length > 0 && !failed);
      if (!isWell) return undefined;
      if (member === cluster.record.members.at(-1)) return now;
    }
    return undefined;
  });
  // The history groups events that are close in time, so the faults must be apart.
  await pause(3000);
  return status;
}

/** Waits until any quorate node's status matches. A fault may not be visible immediately. */
async function awaitStatus(what: string, predicate: (status: StatusReport) => boolean): Promise<void> {
  await until(what, 60_000, async () => {
    const all = cluster.record.members.map((member) => clientOf(member).status({ timeoutMs: 1000 }));
    const answers = await Promise.allSettled(all);
    return answers.some((each) => each.status === 'fulfilled' && each.value.quorate && predicate(each.value));
  });
}

/** Returns a predicate that holds once the node has a newer incarnation than in `before`. */
function isReplaced(name: string, before: StatusReport): (status: StatusReport) => boolean {
  const incarnationOf = ({ nodes }: StatusReport) =>
    nodes.find((node) => node.name === name)?.incarnation ?? 0;
  return (status) => incarnationOf(status) > incarnationOf(before);
}

function isFenced(name: string): (status: StatusReport) => boolean {
  return ({ nodes }) => nodes.some((node) => node.name === name && node.state === 'fenced');
}

/** Returns the paragraph of the history that matches `wanted`. */
function paragraph(history: string, wanted: RegExp): string {
  return (
    history.split(/\n(?=\d\d-\d\d )/).find((each) => wanted.test(each)) ??
    `nothing about ${wanted} in:\n${history}`
  );
}

test('the history shows five faults with cause and effect, even after a node was replaced', async () => {
  const { record } = cluster;
  // 1. A service dies.
  failResource(record, 'web');
  await awaitStatus('the failure', ({ failures }) => failures.some(({ resource }) => resource === 'web'));
  const whole = await awaitSettled();
  // 2. A node that runs a service dies.
  killNode(record, 'n2');
  await awaitStatus('the next life of n2', isReplaced('n2', whole));
  // 3. The leader is partitioned.
  const before = await awaitSettled();
  const leader = before.leader ?? '';
  await cluster.cut(cluster.machine(leader));
  // An old leader that is reachable again before the new leader declares it lost would not be fenced.
  await awaitStatus(`the fencing of ${leader}`, isFenced(leader));
  // The daemon has not restarted yet, and the command must wait for it.
  expect(await runDev(['heal', leader, '--dir', cluster.directory], () => undefined)).toBe(0);
  await awaitStatus(`the next life of ${leader}`, isReplaced(leader, before));
  await awaitSettled();
  // 4. An operator makes a harmful change.
  holdfast('configure property stop-all-resources=true');
  await awaitStatus(
    'the stop of everything',
    ({ transition, resources }) =>
      transition?.state === 'idle' && resources.every(({ nodes }) => nodes.length === 0),
  );
  holdfast('configure property stop-all-resources=false');
  await awaitSettled();
  // 5. A new service fails to start.
  holdfast(
    'configure primitive broken ocf:holdfast:service params command=/nonexistent ready_command=false op start timeout=5s',
  );
  await awaitStatus('its failure', ({ failures }) => failures.some(({ resource }) => resource === 'broken'));
  holdfast('configure delete broken');

  // Replace the leader's node with a new host.
  const gone = (await awaitSettled()).leader ?? '';
  const survivor = record.members.find(({ name }) => name !== gone)?.name ?? '';
  await replace(gone, survivor);
  await awaitSettled();

  for (const name of [survivor, gone]) {
    const history = holdfast('history --all --since 1h', name);
    console.log(history);
    expect(paragraph(history, /web: monitor on n2 FAILED|web was found stopped on n2/)).toMatch(
      /web restarted on n2/,
    );
    expect(paragraph(history, /n2 was lost/)).toMatch(/n2 was fenced by fence in .*\n.*web started on n[13]/);
    expect(paragraph(history, new RegExp(`${leader} was lost`))).toContain(`${leader} was fenced by fence`);
    expect(paragraph(history, /stop-all-resources=true \(version/)).toMatch(/stopped on/);
    expect(paragraph(history, /broken: start on n\d FAILED/)).toMatch(/FAILED after .*: /);
  }

  // Show, replay and diff a transition whose leader no longer exists.
  const [, transition = ''] = /n2 was lost {2}\[([\d.]+)\]/.exec(holdfast('history --all', survivor)) ?? [];
  // The new host copies the history to its own disk, so that it survives the replacement of the other nodes.
  const learnt = join(findMember(record, gone).directory, 'state/history');
  await until('the new machine to learn what was before it', 30_000, () =>
    readdirSync(learnt)
      .filter((file) => /^events-\d+\.log$/.test(file))
      .some((file) => readFileSync(join(learnt, file), 'utf8').includes(`"transition":"${transition}"`)),
  );
  expect(holdfast(`history show ${transition}`, survivor)).toMatch(/start web on n[13]/);
  expect(holdfast(`simulate --transition ${transition}`, survivor)).toMatch(/Fenc(e|ing).*n2/);
  expect(holdfast(`history diff ${transition}`, survivor)).toMatch(/node n2: offline -> online/);
});

/** Replaces a node with a new host that has the same name and an empty state directory. */
async function replace(name: string, by: string): Promise<void> {
  const member = findMember(cluster.record, name);
  const pid = cluster.supervisor.pidOf(name);
  killNode(cluster.record, name);
  // A daemon that is still running would write new files into the directory while it is being removed.
  await until('the end of the old machine', 30_000, () => cluster.supervisor.pidOf(name) !== pid);
  rmSync(join(member.directory, 'state'), { recursive: true, force: true });
  // Fencing the old host kills any daemon with this name, including one that is joining.
  await awaitStatus(`the fencing of ${name}`, isFenced(name));
  const token = await until('a token', 30_000, async () =>
    clientOf(findMember(cluster.record, by))
      .token({ name })
      .catch(() => undefined),
  );
  await until('the new machine', 30_000, async () => {
    const report = await clientOf(member)
      .daemon()
      .catch(() => undefined);
    return report?.state === 'waiting';
  });
  await clientOf(member).join(token.token, { timeoutMs: 30_000 });
}

test('configure restore reverts to a version in one transaction, and shows a preview first', async () => {
  const { version } = JSON.parse(holdfast('configure versions --json')).at(-1) as { version: number };
  holdfast('configure property cluster-delay=30s');
  holdfast('configure delete db-on-n1 web');
  // The preview of the restore contains a start only once the deleted service has stopped.
  await awaitStatus(
    'the stop of web',
    ({ transition, resources }) => transition?.state === 'idle' && resources.every(({ id }) => id !== 'web'),
  );
  expect(holdfast('configure versions')).toMatch(/root: holdfast configure delete db-on-n1 web/);
  expect(holdfast(`configure diff ${version}`)).toMatch(/^- primitive web /m);
  expect(holdfast(`configure restore ${version} --dry-run`)).toMatch(/web.*start/i);
  expect(holdfast('configure show')).not.toContain('primitive web');
  expect(holdfast(`configure restore ${version}`)).toMatch(/web.*start(.|\n)*version/i);
  expect(holdfast(`configure diff ${version}`)).toBe('no differences\n');
  await awaitSettled();
});

test('a report contains the logs of all nodes and no password', async () => {
  holdfast('configure property password=hunter2 --force');
  const archive = join(cluster.directory, 'night.tar.gz');
  expect(holdfast(`report ${archive} --since 1h`)).toContain(`wrote ${archive}`);
  const directory = join(cluster.directory, 'unpacked');
  mkdirSync(directory);
  execFileSync('tar', ['-xzf', archive, '-C', directory]);
  const files = execFileSync('find', [directory, '-type', 'f'], { encoding: 'utf8' }).trim().split('\n');
  for (const name of ['n1', 'n2', 'n3'])
    expect(readFileSync(join(directory, 'night/members', name, 'holdfastd.log'), 'utf8')).toContain(
      '"event":"booted"',
    );
  expect(readFileSync(join(directory, 'night/configuration.crm'), 'utf8')).toContain('primitive web');
  expect(files.filter((file) => readFileSync(file, 'utf8').includes('hunter2'))).toEqual([]);
});
