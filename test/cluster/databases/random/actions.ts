import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '../../../harness/namespaces/machine.ts';
import { writeSetting } from './engines.ts';
import type { Step } from './faults.ts';

/** A command that a DBA runs, and a check that it had its effect. */
export interface PreparedCommand {
  readonly words: string;
  /**
   * Called when the command has exited with status 0. Returns the effects that are missing. If `isDisturbed`, a fault
   * may have changed the state again, so only permanent effects are checked.
   */
  readonly verify: (startedMs: number, isDisturbed: boolean) => Promise<string[]>;
}

/** Prepares a command while the cluster is still healthy. */
export type Action = (step: Step) => Promise<PreparedCommand>;

/** PostgreSQL's default. MariaDB's is 151. */
const FIRST_MAX_CONNECTIONS = 100;

function switchover({ cluster }: Step, words: string, candidates: readonly Machine[]): PreparedCommand {
  return {
    words,
    verify: async (startedMs, isDisturbed) => {
      for (const node of candidates) {
        if (await cluster.isWritable(node).catch(() => false)) return [];
        if (isDisturbed && cluster.observer.wasWritable(node.name, startedMs)) return [];
      }
      return [`no server on ${candidates.map(({ name }) => name).join(' or ')} is writable`];
    },
  };
}

function restart({ cluster }: Step): PreparedCommand {
  const check = async (node: Machine, startedMs: number, isDisturbed: boolean): Promise<string[]> => {
    const answer = await cluster.query(node, cluster.engine.readServer).catch(() => undefined);
    if (answer === undefined) return isDisturbed ? [] : [`the server on ${node.name} does not answer`];
    const [startSeconds = 0, value] = answer.split(/\s+/).map(Number);
    // MariaDB counts its uptime in whole seconds.
    if ((startSeconds + 1) * 1000 < startedMs) return [`the server on ${node.name} was not restarted`];
    const wanted = cluster.maxConnections ?? value;
    return value === wanted ? [] : [`max_connections is ${value} on ${node.name}, not ${wanted}`];
  };
  return {
    words: 'db restart',
    verify: async (startedMs, isDisturbed) =>
      (await Promise.all(cluster.cluster.machines.map((node) => check(node, startedMs, isDisturbed)))).flat(),
  };
}

async function changeMaxConnections(step: Step, direction: 1 | -1): Promise<PreparedCommand> {
  const { cluster, choices, log } = step;
  const { configurationFile, reload } = cluster.engine;
  const present = cluster.maxConnections ?? FIRST_MAX_CONNECTIONS;
  // The value approaches a floor, so that there are always enough connections for the clients.
  const value = direction > 0 ? present + choices.between(5, 60) : Math.floor((present + 50) / 2);
  log(`max_connections is set to ${value} on all nodes`);
  cluster.maxConnections = value;
  for (const node of cluster.cluster.machines) {
    writeSetting(join(node.disk, configurationFile), 'max_connections', value);
    if (reload) await cluster.query(node, reload);
  }
  return restart(step);
}

async function reinit({ cluster, choices, replicas }: Step): Promise<PreparedCommand> {
  const node = choices.pick(replicas);
  const marker = join(node.disk, cluster.engine.dataDirectory, `before-reinit-${Date.now()}`);
  writeFileSync(marker, '');
  return {
    words: `db reinit ${node.name}`,
    verify: async (startedMs, isDisturbed) => {
      if (existsSync(marker)) return [`${node.name} still has its old data directory`];
      if (isDisturbed) return [];
      const earlier = cluster.commits.findLastIndex(({ atMs }) => atMs < startedMs) + 1;
      const values = await cluster.query(node, cluster.engine.readValues).catch(() => '');
      const { length } = cluster.missingFrom(values, earlier);
      return length === 0 ? [] : [`the new replica on ${node.name} lacks ${length} earlier commits`];
    },
  };
}

export const ACTIONS: Readonly<Record<string, Action>> = {
  switchover: async (step) => switchover(step, 'db switchover', step.replicas),
  'switchover to a node': async (step) => {
    const target = step.choices.pick(step.replicas);
    return switchover(step, `db switchover --to ${target.name}`, [target]);
  },
  restart: async (step) => restart(step),
  'higher max_connections': (step) => changeMaxConnections(step, 1),
  'lower max_connections': (step) => changeMaxConnections(step, -1),
  reinit,
};
