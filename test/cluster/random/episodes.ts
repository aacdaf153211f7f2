import type { Machine } from '../../harness/namespaces/machine.ts';
import { pause, until } from '../../harness/timing.ts';
import { DETECTION_MS, type LockCheckedCluster } from './lock-checked-cluster.ts';

const LINKS = ['link0', 'link1'] as const;

export interface EpisodeContext {
  readonly cluster: LockCheckedCluster;
  /** The node that the operator works on. */
  readonly subject: Machine;
  /** The node that the fault strikes; it may be the subject. */
  readonly victim: Machine;
  readonly random: () => number;
  /** Runs a command on a random node that is up. Returns undefined if it fails, as it may during a fault. */
  readonly type: (command: string) => Promise<string | undefined>;
}

/** An operator's procedure. The fault strikes during `work`. */
export interface Procedure {
  /** A command that must succeed before the fault. */
  readonly enter?: (scene: EpisodeContext) => string;
  readonly work: (scene: EpisodeContext) => Promise<unknown>;
  /** Commands that finish the procedure once every node is back. */
  readonly leave?: (scene: EpisodeContext) => readonly string[];
  /**
   * `always`: no node may be reset and no resource stopped, whatever the fault. `alone`: no resource may stop unless a
   * fault strikes.
   */
  readonly handsOff?: 'always' | 'alone';
}

async function stopDaemon({ cluster, subject }: EpisodeContext): Promise<void> {
  await subject.signalDaemon('TERM').catch(() => undefined);
  await until('the daemon to exit', 120_000, async () => !(await cluster.isDaemonAlive(subject)));
}

/** Renames `db` or `pg` to the same name with the suffix 2, or back. */
async function rename({ type, random }: EpisodeContext): Promise<void> {
  const id = random() < 0.5 ? 'db' : 'pg';
  if ((await type(`configure rename ${id} ${id}2 --force`)) === undefined)
    await type(`configure rename ${id}2 ${id} --force`);
}

export const PROCEDURES: Readonly<Record<string, Procedure>> = {
  nothing: { work: async () => undefined, handsOff: 'alone' },
  'cluster maintenance': {
    enter: () => 'maintenance on',
    work: () => pause(2000),
    leave: () => ['maintenance off'],
    handsOff: 'always',
  },
  'daemon restart in cluster maintenance': {
    enter: () => 'maintenance on',
    work: stopDaemon,
    leave: () => ['maintenance off'],
    handsOff: 'always',
  },
  'daemon restart in node maintenance': {
    enter: ({ subject }) => `node maintenance ${subject.name}`,
    work: (scene) => stopDaemon(scene).then(() => pause(3000)),
    leave: ({ subject }) => [`node ready ${subject.name}`],
    handsOff: 'alone',
  },
  'rename while a daemon is stopped in maintenance': {
    enter: () => 'maintenance on',
    work: async (scene) => {
      await stopDaemon(scene);
      await rename(scene);
      await scene.type('maintenance off');
      await pause(3000);
    },
    leave: () => ['maintenance off'],
  },
  'daemon restart with an unmanaged resource': {
    enter: () => 'resource unmanage web',
    work: stopDaemon,
    leave: () => ['resource manage web'],
  },
  'daemon restart': { work: stopDaemon },
  standby: {
    work: ({ type, subject }) => type(`node standby ${subject.name}`),
    leave: ({ subject }) => [`node online ${subject.name}`],
  },
  move: {
    work: ({ type, subject }) => type(`resource move web ${subject.name}`),
    leave: () => ['resource clear web'],
  },
  rename: { work: rename },
  'change and undo': {
    work: async ({ type }) => {
      const versions = await type('configure versions --json');
      const newest = Math.max(
        ...[...(versions ?? '').matchAll(/"version": ?(\d+)/g)].map(([, each]) => Number(each)),
      );
      await type('configure property cluster-recheck-interval=7min');
      if (Number.isFinite(newest)) await type(`configure restore ${newest}`);
    },
    handsOff: 'alone',
  },
  'revoke the ticket': { work: ({ type }) => type('ticket revoke main --force') },
  'stop --all': { work: ({ type }) => type('cluster stop --all') },
};

async function cut({ cluster, random }: EpisodeContext, machines: readonly Machine[]): Promise<void> {
  for (const machine of machines) if (machine.poweredOn) await cluster.network.cut(machine, LINKS);
  await pause(DETECTION_MS * (0.5 + 4 * random()));
}

async function powerOff({ cluster, random }: EpisodeContext, machines: readonly Machine[]): Promise<void> {
  await Promise.all(machines.map((machine) => cluster.powerOff(machine)));
  await pause(DETECTION_MS * 4 * random());
}

/** The faults by name. All except the pause last until the repair at the end of the episode. */
export const FAULTS: Readonly<Record<string, (scene: EpisodeContext) => Promise<unknown>>> = {
  none: async () => undefined,
  'cut one': (scene) => cut(scene, [scene.victim]),
  'cut all': (scene) => cut(scene, scene.cluster.machines),
  'power off one': (scene) => powerOff(scene, [scene.victim]),
  'power off all': (scene) => powerOff(scene, scene.cluster.machines),
  'kill a daemon': async ({ victim, random }) => {
    await victim.signalDaemon('KILL').catch(() => undefined);
    await pause(DETECTION_MS * 3 * random());
  },
  'pause a daemon': async ({ victim, random }) => {
    await victim.signalDaemon('STOP').catch(() => undefined);
    await pause(DETECTION_MS * 3 * random());
    await victim.signalDaemon('CONT').catch(() => undefined);
  },
  'cut one, then the witness objects expire': async (scene) => {
    await cut(scene, [scene.victim]);
    await scene.cluster.expireWitnessObjects();
    await pause(DETECTION_MS * 2);
  },
};
