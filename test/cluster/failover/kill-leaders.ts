import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { StatusReport } from '@holdfast/protocol';
import type { DevNode } from '../../../packages/libraries/admin/src/dev-cluster/dev-layout.ts';
import type { DevCluster } from '../../../packages/programs/lab/src/dev-cluster.ts';
import { clientOf, killNode } from '../../../packages/programs/lab/src/dev-faults.ts';
import { until } from '../../harness/timing.ts';

/** The results of repeatedly killing the leader of one cluster. */
export interface LeaderKillResults {
  /** Times from the kill until the new leader logs the old one as lost or readmitted. Milliseconds. */
  readonly decidedMs: readonly number[];
  /** Times from the kill until the new leader has a transition and starts fencing the old one. Milliseconds. */
  readonly actedMs: readonly number[];
  /** The services on surviving nodes whose process changed. */
  readonly interrupted: readonly string[];
}

/** Writes a configuration with one service per node and a fence device that kills a daemon and its children. */
export function writeExample(directory: string, members: readonly string[]): void {
  const services = members.map(
    (name) => `
primitive s-${name} ocf:holdfast:service params command="exec sleep 1000000" op monitor interval=5s timeout=60s \\
    op start timeout=60s op stop timeout=60s
location s-${name}-home s-${name} 1000: ${name}`,
  );
  const text = `property cluster-options: no-quorum-policy=stop
primitive fence stonith:fence_dev \\
    params directory="{cluster}" marker="{marker}" pid_file="%n/holdfastd.pid" pcmk_host_list="{members}"
${services.join('\n')}
`;
  writeFileSync(join(directory, 'cluster.crm'), text);
}

/** Starts two busy loops per CPU. Returns a function that stops them. */
export function startCpuLoad(): () => void {
  const busy: ChildProcess[] = Array.from({ length: 2 * availableParallelism() }, () =>
    spawn(process.execPath, ['-e', 'for (;;) {}'], { stdio: 'ignore' }),
  );
  return () => {
    for (const child of busy) child.kill('SIGKILL');
  };
}

/** Kills the leader's daemon `rounds` times. */
export async function killLeaders(
  { record }: Pick<DevCluster, 'record'>,
  rounds: number,
  log: (line: string) => void = () => undefined,
): Promise<LeaderKillResults> {
  const decidedMs: number[] = [];
  const actedMs: number[] = [];
  const interrupted: string[] = [];
  for (let round = 1; round <= rounds; round++) {
    const status = await until('a cluster at rest', 120_000, () => settledStatus(record.members));
    const survivors = record.members.filter(({ name }) => name !== status.leader);
    const before = survivors.map(servicePid);
    const killedAt = Date.now();
    killNode(record, status.leader ?? '');
    const after = async (what: string, events: readonly string[]) =>
      (await until(what, 60_000, () => firstRecord(survivors, events, killedAt))) - killedAt;
    const decided = await after('a new leader', ['member-lost', 'member-admitted']);
    const acted = await after('its plan', ['fencing', 'transition']);
    decidedMs.push(decided);
    actedMs.push(acted);
    await until('a cluster at rest again', 120_000, () => settledStatus(record.members));
    survivors.forEach((member, at) => {
      if (servicePid(member) !== before[at]) interrupted.push(`${member.name} in round ${round}`);
    });
    log(`${round}: ${status.leader} killed, decided after ${decided} ms, acted after ${acted} ms`);
  }
  return { decidedMs, actedMs, interrupted };
}

/** Returns the status once every node is online and each service runs on its preferred node. */
async function settledStatus(members: readonly DevNode[]): Promise<StatusReport | undefined> {
  for (const member of members) {
    const status = await clientOf(member)
      .status({ timeoutMs: 5000 })
      .catch(() => undefined);
    if (!status?.leader) throw new Error(`${member.name} knows no leader`);
    const absent = status.nodes.filter(({ state }) => state !== 'online');
    if (absent.length > 0) throw new Error(absent.map(({ name, state }) => `${name} is ${state}`).join(', '));
    const away = members.filter(
      ({ name }) => !status.resources.some((each) => each.id === `s-${name}` && each.nodes.join() === name),
    );
    if (away.length > 0) throw new Error(`not at home: ${away.map(({ name }) => name).join(', ')}`);
    if (status.transition?.state !== 'idle') throw new Error(`the plan is ${status.transition?.state}`);
    if (status.leader === member.name) return status;
  }
  return undefined;
}

function servicePid({ name, agentsDirectory }: DevNode): string {
  return readFileSync(join(agentsDirectory, `service-s-${name}.pid`), 'utf8').split('\n')[0] ?? '';
}

/** Returns when a survivor first logged one of these events, which only leaders log. Epoch milliseconds. */
function firstRecord(
  survivors: readonly DevNode[],
  events: readonly string[],
  sinceMs: number,
): number | undefined {
  const times = survivors.flatMap(({ logFile }) =>
    readFileSync(logFile, 'utf8')
      .split('\n')
      .filter((line) => events.some((event) => line.includes(`"event":"${event}"`)))
      .map((line) => (JSON.parse(line) as { readonly time: number }).time)
      .filter((time) => time >= sinceMs),
  );
  return times.length === 0 ? undefined : Math.min(...times);
}
