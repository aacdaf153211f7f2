import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DevCluster } from '../../../packages/programs/lab/src/dev-cluster.ts';
import { until } from '../../harness/timing.ts';

/** Recovery times, measured from the kill of a service's process. Milliseconds. */
export interface Recovery {
  /** Time until the node detects the failure. */
  readonly knownMs: number;
  /** Time until the leader has computed the recovery transition, which it starts at once. */
  readonly plannedMs: number;
  /** Time until the service has a new process. */
  readonly runningMs: number;
}

/** Returns the PID and the node of an `ocf:holdfast:service` resource in a development cluster. */
export function processOf(
  cluster: Pick<DevCluster, 'record'>,
  resource: string,
): { node: string; pid: number } | undefined {
  for (const { name, agentsDirectory } of cluster.record.members) {
    const path = join(agentsDirectory, `service-${resource}.pid`);
    const pid = existsSync(path) ? Number(readFileSync(path, 'utf8').split('\n')[0]) : 0;
    if (pid > 1 && existsSync(`/proc/${pid}`)) return { node: name, pid };
  }
  return undefined;
}

/** Kills the process of a service and waits until the cluster has recovered it. */
export async function killService(cluster: Pick<DevCluster, 'record'>, resource: string): Promise<Recovery> {
  const { pid } = await until(`${resource} to run`, 60_000, () => processOf(cluster, resource));
  const killedMs = Date.now();
  process.kill(pid, 'SIGKILL');
  await until('another process', 120_000, () => {
    const now = processOf(cluster, resource);
    return now !== undefined && now.pid !== pid;
  });
  const runningMs = Date.now() - killedMs;
  const first = (event: string) =>
    until(event, 10_000, () => firstRecord(cluster, event, resource, killedMs));
  const [knownAtMs, plannedAtMs] = [await first('operation-failed'), await first('transition')];
  return { knownMs: knownAtMs - killedMs, plannedMs: plannedAtMs - killedMs, runningMs };
}

/** Returns the time of the first event about a resource since `afterMs` in the nodes' log files. */
function firstRecord(
  { record }: Pick<DevCluster, 'record'>,
  event: string,
  resource: string,
  afterMs: number,
): number | undefined {
  const times = record.members.flatMap(({ logFile }) =>
    readFileSync(logFile, 'utf8')
      .split('\n')
      .filter((line) => line.includes(`"event":"${event}"`) && line.includes(resource))
      .map((line) => (JSON.parse(line) as { time: number }).time)
      .filter((time) => time >= afterMs),
  );
  return times.length === 0 ? undefined : Math.min(...times);
}
