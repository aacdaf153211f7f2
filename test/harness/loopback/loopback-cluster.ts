import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { DevNode } from '@holdfast/admin';
import {
  type DevCluster,
  type DevClusterOptions,
  startDevCluster,
} from '../../../packages/programs/lab/src/dev-cluster.ts';
import { cutNode, healNode } from '../../../packages/programs/lab/src/dev-faults.ts';
import { killNodes } from '../../../packages/programs/lab/src/dev-supervisor.ts';
import { HOLDFAST, ROOT } from '../paths.ts';
import { run, spawnInteractive } from '../run-command.ts';
import { type HoldfastNode, nodeNamed, type TestCluster } from '../test-cluster.ts';
import { until, withTiming } from '../timing.ts';
import { OWN_PORT } from './loopback-addresses.ts';

type LoopbackNode = DevNode & HoldfastNode;

/** A cluster of real daemons on loopback addresses. A node consists of the processes that carry its marker. */
export interface LoopbackCluster extends TestCluster<LoopbackNode>, Omit<DevCluster, 'stop'> {
  readonly directory: string;
}

/** Starts a cluster for one test file. Does not need root. */
export async function startLoopbackCluster(
  options: Partial<DevClusterOptions> = {},
): Promise<LoopbackCluster> {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-loopback-'));
  const { settings } = options;
  const { record, supervisor, resumed, stop } = await startDevCluster({
    root: ROOT,
    directory,
    httpPort: OWN_PORT,
    // A killed daemon must stay down for longer than it takes to detect that.
    restartDelayMs: 6000,
    ...options,
    settings: (member) => withTiming(typeof settings === 'function' ? settings(member) : settings),
  });
  const machines = record.members.map(nodeOf);
  return {
    record,
    supervisor,
    resumed,
    directory,
    machines,
    machine: (name) => nodeNamed(machines, name),
    async powerOff(node) {
      writeFileSync(node.powerFile, 'off');
      killNodes([node]);
      await until(`the power-off of ${node.name}`, 10_000, () => supervisor.pidOf(node.name) === undefined);
    },
    async boot(node) {
      rmSync(node.powerFile, { force: true });
      supervisor.start(node);
    },
    cut: ({ name }) => cutNode(record, name),
    heal: ({ name }) => healNode(record, name),
    spawnClient: (command, ...args) => spawnInteractive(command, args),
    async close() {
      await stop();
      if (!process.env.HOLDFAST_KEEP) rmSync(directory, { recursive: true, force: true });
    },
  };
}

function nodeOf(member: DevNode): LoopbackNode {
  const exec = (...argv: string[]) => run('env', [`HOLDFAST_SOCKET=${member.socket}`, ...argv], 120_000);
  return { ...member, exec, holdfast: (command) => exec('sh', '-c', `"$0" ${command}`, HOLDFAST) };
}
