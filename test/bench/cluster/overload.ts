// Counts false detections at the shortest detection timeout, on an overloaded host and in a large change.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import type { HoldfastCluster } from '../../harness/products/holdfast-cluster.ts';
import { dummyIds } from '../../harness/products/product-cluster.ts';
import { pause, until } from '../../harness/timing.ts';
import { openCluster, type Run, SUBSECOND_MS } from './scenario.ts';

const SETUP = { fencing: true, vip: 'vip', detectionMs: SUBSECOND_MS } as const;
const RESOURCES = 2000;
const LOOP_BODIES = [
  ...Array<string>(40).fill(':'),
  ...Array<string>(30).fill('/bin/true'),
  ...Array<string>(30).fill('dd if=/dev/zero of="$0" bs=4k count=256 oflag=dsync status=none'),
];

/** A detection counts even if it had no consequence. The pause is the longest that any daemon logged. */
function disturbances(cluster: HoldfastCluster, sinceMs: number): Record<string, number> {
  const pausesMs = cluster.records('tick-late', sinceMs).map(({ durationMs }) => Number(durationMs));
  return {
    detections: cluster.records('peer-lost', sinceMs).length,
    'leader changes': cluster.records('leader-changed', sinceMs).length,
    fencings: cluster.power.executed.length,
    'longest pause': Math.max(0, ...pausesMs),
  };
}

export async function busyHost({ minutes, record }: Run<'holdfast'>): Promise<void> {
  const cluster = await openCluster('holdfast', { ...SETUP, dummies: 2 });
  const beganMs = Date.now();
  // Each loop has a session of its own, so that a kernel with autogroups does not treat them all as one. The kernel
  // kills the loops if this process dies.
  const loops = LOOP_BODIES.map((body, at) => {
    const loop = ['sh', '-c', `while :; do ${body}; done`, join(cluster.directory, `load-${at}`)];
    return spawn('setpriv', ['--pdeathsig', 'KILL', ...loop], { detached: true, stdio: 'ignore' });
  });
  await pause(minutes * 60_000);
  for (const { pid } of loops) if (pid) process.kill(-pid, 'SIGKILL');
  record(disturbances(cluster, beganMs));
}

export async function largeChange({ record }: Run<'holdfast'>): Promise<void> {
  const cluster = await openCluster('holdfast', SETUP);
  const beganMs = Date.now();
  await cluster.addDummies(dummyIds(RESOURCES), '60s');
  const hasFenced = () => cluster.power.executed.length > 0;
  await until('all starts', 900_000, () => hasFenced() || cluster.watcher.dummies === RESOURCES);
  if (!hasFenced()) await cluster.settled(600_000);
  record(disturbances(cluster, beganMs));
}
