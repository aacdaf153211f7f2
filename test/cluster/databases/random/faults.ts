import { renameSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Machine } from '../../../harness/namespaces/machine.ts';
import type { Network } from '../../../harness/rack/switch.ts';
import { run } from '../../../harness/run-command.ts';
import { pause, until } from '../../../harness/timing.ts';
import type { RandomChoices } from './random-choices.ts';
import { RECOVERY_MS, type TestedCluster } from './tested-cluster.ts';

/** The context of one step of an episode. The roles are those at the start of the episode. */
export interface Step {
  readonly cluster: TestedCluster;
  readonly choices: RandomChoices;
  readonly primary: Machine;
  readonly replicas: readonly Machine[];
  readonly log: (message: string) => void;
}

/** A fault registers its repairs before it acts, so that one that fails halfway is repaired too. */
export interface Repairs {
  /** Repairs of conditions that clear by themselves, and therefore also while a lost node is down. */
  readonly transient: (() => Promise<unknown>)[];
  /** Repairs of disks, networks and processes. Power is always restored after them. */
  readonly hardware: (() => Promise<unknown>)[];
  /** Steps from the manual, which need a running cluster. */
  readonly manual: (() => Promise<unknown>)[];
}

export interface Fault {
  readonly inject: (step: Step, repairs: Repairs) => Promise<void>;
  /** Time after which the status must reflect the fault. Milliseconds. @default NOTICE_MS */
  readonly noticeMs?: number;
}

/** The detection timeout plus a few monitor intervals. Until then the status may not reflect a fault. */
export const NOTICE_MS = 15_000;
const MONITOR_TIMEOUT_MS = 30_000;
/** Limit on an injected lag, because a command may wait for the replica while the repairs wait for the command. */
const LONGEST_LAG_MS = 30_000;
const LATE_ACKNOWLEDGEMENT_MS = 300;
/** Long enough for a booted node to be promoted if the agents trust its data. */
const WRONG_PROMOTION_MS = 25_000;
/** Replication uses link0, the cluster link0 and link1, and clients the public network. */
const PARTITIONS: readonly (readonly Network[])[] = [
  ['link0'],
  ['link0', 'link1'],
  ['link0', 'link1', 'public'],
];
/** Free space to leave: just below the agents' threshold of 64 MB, or none. */
const FREE_BYTES = [48 * 1024 ** 2, 0];

/** Picks a random node, which is the primary in half of all cases. */
export function anyNode({ choices, primary, replicas }: Step): Machine {
  return choices.pick([primary, primary, ...replicas]);
}

export function someReplicas({ choices, replicas }: Step): Machine[] {
  return choices.shuffle(replicas).slice(0, choices.between(1, replicas.length + 1));
}

function namesOf(nodes: readonly Machine[]): string {
  return nodes.map(({ name }) => name).join(', ');
}

/** Returns the PID of a running server. A stale PID file may name another process. */
export async function runningServer({ cluster }: Step, node: Machine): Promise<string> {
  const pid = await cluster.serverPid(node.name);
  const program = (await node.exec('cat', `/proc/${pid}/comm`)).trim();
  if (program !== basename(cluster.engine.server)) throw new Error(`no server runs on ${node.name}`);
  return pid;
}

/** Cuts the power of a node, or of all, and boots the node with the directory `PATH.old` in place of each path. */
async function bootWithOldCopies(
  step: Step,
  repairs: Repairs,
  node: Machine,
  paths: readonly string[],
): Promise<void> {
  const { cluster: namespaceCluster, commits } = step.cluster;
  const affected = step.choices.pick([[node], namespaceCluster.machines]);
  step.log(`${namesOf(affected)} lose power, and ${node.name} boots with an old copy`);
  await Promise.all(affected.map((each) => namespaceCluster.losePower(each)));
  await pause(LATE_ACKNOWLEDGEMENT_MS);
  const count = commits.length;
  for (const path of paths) {
    renameSync(path, `${path}.replaced`);
    renameSync(`${path}.old`, path);
  }
  repairs.hardware.push(async () => {
    // Once the database has gone on without the volume, mounting it again would be a second fault.
    if (commits.length === count) await namespaceCluster.losePower(node);
    const hasGoneOn = commits.length > count;
    for (const path of paths) {
      rmSync(hasGoneOn ? `${path}.replaced` : path, { recursive: true });
      if (!hasGoneOn) renameSync(`${path}.replaced`, path);
    }
  });
  for (const each of step.choices.shuffle(affected)) await namespaceCluster.restorePower(each);
  await pause(WRONG_PROMOTION_MS);
}

export const FAULTS: Readonly<Record<string, Fault>> = {
  'power loss': {
    inject: async (step) => {
      const node = anyNode(step);
      step.log(`${node.name} loses power`);
      await step.cluster.cluster.losePower(node);
    },
  },
  'power loss of all nodes': {
    inject: async ({ cluster: { cluster: namespaceCluster }, choices, log }) => {
      const order = choices.shuffle(namespaceCluster.machines);
      log(`all nodes lose power, and boot in the order ${namesOf(order)}`);
      await Promise.all(order.map((node) => namespaceCluster.losePower(node)));
      // The last node is powered on by the repairs.
      for (const node of order.slice(0, -1)) {
        await pause(choices.between(0, 5000));
        await namespaceCluster.restorePower(node);
      }
    },
  },
  'outdated volume': {
    inject: async (step, repairs) => {
      const { primary, cluster, choices } = step;
      const { dataDirectory, logDirectory = [] } = cluster.engine;
      const paths = [dataDirectory, logDirectory].flat().map((path) => join(primary.disk, path));
      const signal = (name: string) =>
        primary.exec('pkill', `-${name}`, '-x', basename(cluster.engine.server));
      // The copy of a stopped process's files is consistent, like a snapshot of the volume.
      await signal('STOP');
      await Promise.all(paths.map((path) => run('cp', ['-aT', path, `${path}.old`]))).finally(() =>
        signal('CONT'),
      );
      await pause(choices.between(2000, 15_000));
      await bootWithOldCopies(step, repairs, primary, paths);
    },
  },
  'killed server': {
    inject: async (step) => {
      const node = anyNode(step);
      step.log(`the server on ${node.name} is killed`);
      await node.exec('kill', '-KILL', await runningServer(step, node));
    },
  },
  'hung server': {
    noticeMs: NOTICE_MS + MONITOR_TIMEOUT_MS,
    inject: async (step, repairs) => {
      const node = anyNode(step);
      step.log(`the server on ${node.name} gets SIGSTOP`);
      const pid = await runningServer(step, node);
      await node.exec('kill', '-STOP', pid);
      const children = await node.exec('cat', `/proc/${pid}/task/${pid}/children`);
      // The processes may have exited, or the node may have been fenced.
      const signal = (name: string) =>
        node.script(`kill -${name} ${pid} ${children.trim()}`).catch(() => undefined);
      repairs.hardware.push(async () => node.poweredOn && signal('CONT'));
      await signal('STOP');
    },
  },
  partition: {
    inject: async (step, repairs) => {
      const { cluster: namespaceCluster } = step.cluster;
      const node = anyNode(step);
      const networks = step.choices.pick(PARTITIONS);
      namespaceCluster.power.delayMs = step.choices.pick([0, 3000]);
      step.log(
        `${node.name} is cut off from ${networks.join(', ')}; fencing takes ${namespaceCluster.power.delayMs} ms`,
      );
      repairs.hardware.push(async () => {
        namespaceCluster.power.delayMs = 0;
        await namespaceCluster.network.heal(node, networks);
      });
      await namespaceCluster.network.cut(node, networks);
    },
  },
  'lagging replica': {
    inject: async (step, repairs) => {
      const { engine, query } = step.cluster;
      const replicas = someReplicas(step);
      step.log(`replication lags on ${namesOf(replicas)}`);
      for (const replica of replicas) {
        const endLag = await engine.delayReplica(query, replica);
        // If this fails, the repair tries again and reports it.
        const timer = setTimeout(() => endLag().catch(() => undefined), LONGEST_LAG_MS);
        repairs.transient.push(() => {
          clearTimeout(timer);
          return endLag();
        });
      }
    },
  },
  'broken replica': {
    inject: async (step, repairs) => {
      const { engine, query } = step.cluster;
      const replicas = someReplicas(step);
      step.log(`replication breaks on ${namesOf(replicas)}`);
      for (const replica of replicas)
        repairs.manual.push(() =>
          until(`the repair of ${replica.name}`, RECOVERY_MS, () => query(replica, engine.repairReplica)),
        );
      await engine.breakReplicas(query, replicas, step.primary);
    },
  },
  'full disk': {
    inject: async (step, repairs) => {
      const { cluster } = step;
      const node = anyNode(step);
      const freeBytes = step.choices.pick(FREE_BYTES);
      step.log(`the disk of ${node.name} has ${freeBytes} bytes left`);
      const cleanup = `resource cleanup ${cluster.database.resource}`;
      repairs.hardware.push(() => cluster.cluster.freeDisk(node));
      repairs.manual.push(() => until(cleanup, RECOVERY_MS, () => cluster.command(node, cleanup)));
      await cluster.cluster.fillDisk(node, freeBytes);
    },
  },
};
