import { loadavg } from 'node:os';
import { fileURLToPath } from 'node:url';
import { postgres } from '../../cluster/databases/fixtures/postgres.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { freeze } from '../../harness/rack/freeze.ts';
import { addressOf, NETWORKS } from '../../harness/rack/switch.ts';
import { pause, until } from '../../harness/timing.ts';
import type { ManagedCluster } from './managed-cluster.ts';

export const EVENTS = ['killed server', 'lost node', 'hung node', 'switchover'] as const;
export type Event = (typeof EVENTS)[number];

export interface Measurements {
  /** The longest time between two acknowledged commits, for each repetition. Milliseconds. */
  readonly outagesMs: Record<Event, number[]>;
  /** One-minute load averages, one after each event. */
  readonly loads: number[];
  commits: number;
  /** Values whose commit was acknowledged, and that a later primary did not have. */
  readonly lost: Set<number>;
}

interface Commit {
  readonly value: number;
  readonly atMs: number;
  readonly host: string;
}

const CLIENT = fileURLToPath(new URL('./writing_client.py', import.meta.url));
const TIMEOUT_MS = 120_000;
/** The pause before an event. Its random part keeps events from always hitting the same phase of a manager's loop. */
const REST_MS = { fixed: 2000, random: 3000 };
/** How long writes are observed on the new primary, because a manager may interrupt them again. */
const WATCH_MS = 2000;

/** Takes a cluster through every event, with one client that writes throughout. */
export async function measureCluster(
  cluster: ManagedCluster,
  repetitions: Readonly<Record<Event, number>>,
): Promise<Measurements> {
  const outagesMs = { 'killed server': [], 'lost node': [], 'hung node': [], switchover: [] };
  const result: Measurements = { outagesMs, loads: [], commits: 0, lost: new Set() };
  const commits: Commit[] = [];
  await query(await awaitReady(cluster), 'create table written (value integer)');
  const hosts = cluster.nodes.map((node) => hostOf(cluster, node));
  const client = cluster.network.followClient('/usr/bin/python3', [CLIENT, ...hosts], (line) => {
    const [value, atMs, host = ''] = line.split(' ');
    commits.push({ value: Number(value), atMs: Number(atMs), host });
  });
  try {
    let primary = await awaitReady(cluster);
    for (let repetition = 1; repetition <= Math.max(...Object.values(repetitions)); repetition++) {
      for (const event of EVENTS.filter((each) => repetition <= repetitions[each])) {
        await pause(REST_MS.fixed + Math.random() * REST_MS.random);
        const outageMs = await measureEvent(cluster, event, primary, commits);
        result.outagesMs[event].push(outageMs);
        result.loads.push(loadavg()[0] ?? 0);
        const time = new Date().toISOString();
        console.log(`${time} ${cluster.name}, ${event} (${primary.name}): ${outageMs} ms without writes`);
        primary = await awaitReady(cluster);
        const acknowledged = commits.map(({ value }) => value);
        const present = new Set((await query(primary, postgres.readAll)).split('\n').map(Number));
        for (const value of acknowledged) if (!present.has(value)) result.lost.add(value);
        result.commits = acknowledged.length;
      }
    }
    return result;
  } finally {
    client.kill('SIGKILL');
  }
}

async function measureEvent(
  cluster: ManagedCluster,
  event: Event,
  primary: Machine,
  commits: readonly Commit[],
): Promise<number> {
  const oldHost = hostOf(cluster, primary);
  const before = commits.length;
  await until('a commit before the event', TIMEOUT_MS, () => commits[before]?.host === oldHost);
  if (event === 'killed server') await primary.script(`kill -KILL $(${postgres.serverPid})`);
  else if (event === 'lost node') await cluster.powerOff(primary);
  else if (event === 'hung node') {
    freeze(primary.pid);
    await cluster.network.cut(primary, NETWORKS);
  } else await cluster.switchover(primary);
  const first = await until('a commit on another node', TIMEOUT_MS, () =>
    commits.slice(before).find(({ host }) => host !== oldHost),
  );
  await until('further commits', TIMEOUT_MS, () => (commits.at(-1)?.atMs ?? 0) > first.atMs + WATCH_MS);
  const times = commits.slice(before).map(({ atMs }) => atMs);
  if (event === 'hung node') await cluster.powerOff(primary);
  if (event.endsWith('node')) await cluster.powerOn(primary);
  return Math.max(...times.map((atMs, at) => atMs - (times[at - 1] ?? atMs)));
}

/** Waits until both the primary's own view and its manager show two replicas, and commits wait for one. */
function awaitReady(cluster: ManagedCluster): Promise<Machine> {
  const replicas = `select count(*) = 2 and bool_or(sync_state in ('sync', 'quorum'))
    from pg_stat_replication where state = 'streaming'`;
  return until(`${cluster.name} to be ready`, TIMEOUT_MS, async () => {
    await pause(500);
    const primary = await cluster.readyPrimary();
    return primary !== undefined && (await query(primary, replicas)) === 't' && primary;
  });
}

async function query(node: Machine, statement: string): Promise<string> {
  return (await node.exec(...postgres.client(), '-c', statement)).trim();
}

function hostOf({ nodes }: ManagedCluster, node: Machine): string {
  return addressOf('public', nodes.indexOf(node) + 1);
}
