import type { Machine } from '../../harness/namespaces/machine.ts';
import type { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { pause, until } from '../../harness/timing.ts';

/** The cluster and the roles of its nodes just before an event. */
export interface EventContext {
  readonly cluster: NamespaceCluster;
  /** The node that runs the service. */
  readonly runner: Machine;
  readonly idle: Machine;
}

/** An event in a two-node cluster, and its repair. */
interface TwoMachineEvent {
  readonly happen: (scene: EventContext) => Promise<void>;
  /** Repairs whatever the fence device and the daemons do not repair by themselves. */
  readonly repair?: (scene: EventContext) => Promise<void>;
  /** Returns the nodes that may be fenced because of the event. If absent, none may be. */
  readonly mayReset?: (scene: EventContext) => readonly Machine[];
  /**
   * How often a node may be reset. If a host boots while an order for its previous incarnation is in flight, that order
   * resets it but confirms nothing about the new incarnation, which must then be fenced too. @default 1
   */
  readonly maxResets?: number;
}

/** Time that a switch takes to restart. Milliseconds. */
const SWITCH_MS = 12_000;

async function cut({ cluster, idle }: EventContext): Promise<void> {
  await cluster.network.cut(idle, ['link0', 'link1']);
}

async function heal({ cluster, idle }: EventContext): Promise<void> {
  await cluster.network.heal(idle, ['link0', 'link1']);
}

/** Waits until both nodes report all nodes online and no fencing pending. */
async function reunited({ runner, idle }: EventContext): Promise<void> {
  for (const { name, client } of [runner, idle]) {
    await until(`all members at ${name}`, 60_000, async () => {
      const { quorate, nodes, fencing } = await client.status({ timeoutMs: 1000 });
      return quorate && nodes.every(({ state }) => state === 'online') && fencing.pending.length === 0;
    });
  }
}

async function stopAndStart(machine: Machine): Promise<void> {
  await machine.holdfast('cluster stop');
  await until(`the end of the daemon on ${machine.name}`, 60_000, () => !machine.daemonRuns());
  await pause(3000);
  machine.startDaemon();
}

function setFenceDeviceDead(dead: boolean): (scene: EventContext) => void {
  return ({ cluster }) => {
    cluster.power.dead = dead;
  };
}

/** The events of docs/two-machines.md, keyed by their names in its table. */
export const TWO_MACHINE_EVENTS: Readonly<Record<string, TwoMachineEvent>> = {
  'the idle node crashes': {
    happen: ({ cluster, idle }) => cluster.powerOff(idle),
    repair: ({ cluster, idle }) => cluster.boot(idle),
    mayReset: ({ idle }) => [idle],
  },
  'the active node crashes': {
    happen: ({ cluster, runner }) => cluster.powerOff(runner),
    repair: ({ cluster, runner }) => cluster.boot(runner),
    mayReset: ({ runner }) => [runner],
  },
  'the idle node crashes, and its fence device fails with it': {
    happen: async (scene) => {
      setFenceDeviceDead(true)(scene);
      await scene.cluster.powerOff(scene.idle);
    },
    repair: async (scene) => {
      setFenceDeviceDead(false)(scene);
      await scene.cluster.boot(scene.idle);
    },
    mayReset: ({ idle }) => [idle],
    maxResets: 2,
  },
  'the active node crashes, and its fence device fails with it': {
    happen: async (scene) => {
      setFenceDeviceDead(true)(scene);
      await scene.cluster.powerOff(scene.runner);
    },
    repair: async (scene) => {
      setFenceDeviceDead(false)(scene);
      await scene.cluster.boot(scene.runner);
    },
    mayReset: ({ runner }) => [runner],
    maxResets: 2,
  },
  'the link is cut': { happen: cut, repair: heal, mayReset: ({ idle }) => [idle] },
  'the link is cut, and the fence devices are down': {
    happen: async (scene) => {
      setFenceDeviceDead(true)(scene);
      await cut(scene);
    },
    repair: async (scene) => {
      await heal(scene);
      // If the fence device recovers before the link does, fencing a node is correct.
      await Promise.all([pause(3000), reunited(scene)]);
      setFenceDeviceDead(false)(scene);
    },
  },
  'the switch for both the link and the fence devices restarts': {
    happen: async (scene) => {
      setFenceDeviceDead(true)(scene);
      await cut(scene);
      await pause(SWITCH_MS);
      setFenceDeviceDead(false)(scene);
      await heal(scene);
    },
  },
  'the idle node is stopped': { happen: ({ idle }) => stopAndStart(idle) },
  'the active node is stopped': { happen: ({ runner }) => stopAndStart(runner) },
  'both nodes lose power, and one returns': {
    happen: async ({ cluster, runner, idle }) => {
      await Promise.all([cluster.powerOff(runner), cluster.powerOff(idle)]);
      await cluster.boot(idle);
    },
    repair: ({ cluster, runner }) => cluster.boot(runner),
    mayReset: ({ runner }) => [runner],
  },
};
