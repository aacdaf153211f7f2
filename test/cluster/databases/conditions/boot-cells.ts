import {
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import type { Machine } from '../../../harness/namespaces/machine.ts';
import { run } from '../../../harness/run-command.ts';
import { pause, until } from '../../../harness/timing.ts';
import type { Subject, Volume } from './subject.ts';
import { type Cell, STEP_MS, type Trial } from './trial.ts';

export type Role = 'primary' | 'replica';

/** Long enough after the start of the instances for a promotion or an election, if the agents permit one. */
export const PROMOTION_MS = 20_000;
/** Several monitors, in which an agent would begin a rewind or a rebuild. */
const REACTION_MS = 10_000;
/** Twice the timeout of a monitor. A shorter start causes no warning. */
const SLOW_START_MS = 60_000;

function nodeOf({ primary, replicas: [replica] }: Trial, role: Role): Machine {
  return role === 'primary' ? primary : replica;
}

/** Leaves an empty mount point in place of a volume. Returns the path of the volume. */
export function unmount(trial: Trial, node: Machine, path: string): string {
  const { uid, gid, mode } = statSync(join(node.disk, path));
  const volume = trial.stash(node, path);
  mkdirSync(join(node.disk, path), { mode });
  chownSync(join(node.disk, path), uid, gid);
  return volume;
}

/**
 * All nodes lose power, and one boots without a volume. If that is a replica, the other replica is behind and the
 * primary boots last, so that a promotion in between would lose writes.
 */
export function missingVolume({ volumes, coldTable }: Subject, volume: Volume, role: Role): Cell {
  return async (trial) => {
    const { cluster, primary, replicas, nodes } = trial;
    const node = nodeOf(trial, role);
    if (volume === 'tablespace') {
      await coldTable.create(trial);
      trial.readsOne = coldTable.read;
      for (const each of nodes) {
        await until(
          'the cold table',
          STEP_MS,
          async () => (await cluster.query(each, coldTable.read)) === '1',
        );
        trial.watchFiles(each, coldTable.files);
      }
    }
    if (role === 'replica') {
      await trial.losePower(replicas[1]);
      await cluster.awaitCommit(STEP_MS);
      await pause(1000);
    }
    await trial.losePower(...nodes);
    const unmounted = unmount(trial, node, volumes[volume]);
    await trial.boot(...(role === 'replica' ? replicas : nodes));
    await trial.commitsWithin(PROMOTION_MS);
    await trial.judgeStatus();
    if (role === 'replica') {
      await trial.boot(primary);
      await trial.commitsWithin(PROMOTION_MS);
      await pause(REACTION_MS);
      await trial.judgeStatus();
    }
    const mountPoint = join(node.disk, volumes[volume]);
    // A volume is not mounted over the data that a rebuild has put there.
    const isUnused = !existsSync(mountPoint) || readdirSync(mountPoint).length === 0;
    trial.log(isUnused ? 'the volume is mounted' : 'the mount point has been filled');
    if (isUnused) renameSync(unmounted, mountPoint);
    if (volume !== 'tablespace') return;
    trial.afterwards = async (next) => {
      await cluster.query(next, ...coldTable.drop);
      // A power loss before then keeps the server from starting, which is a known issue.
      await until(
        'the agents to notice the drop',
        STEP_MS,
        () => !nodes.some((each) => coldTable.isRequired?.(each)),
      );
    };
  };
}

/** A replica boots with the wrong volume beside a running primary, or the primary does after a power loss of all. */
export function foreignData(subject: Subject, role: Role): Cell {
  return async (trial) => {
    const { cluster, nodes } = trial;
    const node = nodeOf(trial, role);
    const { data } = subject.volumes;
    const template = join(cluster.cluster.directory, 'foreign');
    if (!existsSync(template)) {
      await node.script(subject.createForeign, '/srv/foreign');
      await run('mv', [join(node.disk, 'foreign'), template]);
    }
    const affected = role === 'primary' ? nodes : [node];
    await trial.losePower(...affected);
    const own = trial.stash(node, data);
    await run('cp', ['-aT', template, join(node.disk, data)]);
    trial.watchFiles(node, subject.tableFiles);
    await trial.boot(...affected);
    await trial.commitsWithin(PROMOTION_MS);
    await pause(REACTION_MS);
    await trial.judgeStatus();
    trial.judgeCopies();
    if (role === 'replica') {
      trial.permitRebuild(node);
      await subject.rebuild(trial, node);
    } else {
      await trial.losePower(node);
      trial.stash(node, data);
      renameSync(own, join(node.disk, data));
      await trial.boot(node);
    }
  };
}

/** A node reboots, and a unit that was left enabled starts its server. A primary has been replaced by then. */
export function startedByHand({ serverCommand, stopSignal }: Subject, role: Role): Cell {
  return async (trial) => {
    const { cluster } = trial;
    const node = nodeOf(trial, role);
    await trial.losePower(node);
    await cluster.awaitCommit(STEP_MS);
    trial.startsSecondPrimary = true;
    // Without the agent's options, a server may apply changes that it does not log.
    trial.permitRebuild(node);
    cluster.cluster.atNextBoot.set(node, async () => {
      const unit = `echo $$ > /run/unit.pid; ${serverCommand}`;
      await node.script('setsid --fork sh -c "$0" > /srv/unit.log 2>&1 < /dev/null', unit);
      await until('the server of the unit', STEP_MS, () =>
        cluster.queryAsClient(node, cluster.engine.readValues),
      );
    });
    await trial.boot(node);
    await pause(REACTION_MS);
    await trial.judgeStatus();
    const { failures } = await cluster.cluster.status();
    const stop = `pid=$(cat /run/unit.pid); kill -${stopSignal} $pid; while kill -0 $pid; do sleep 0.2; done`;
    if (failures.length > 0) await node.script(stop);
  };
}

/** Holds the server up before it listens, while the file `gate` exists. Only the first server to start is held. */
export async function holdServerProgram({ cluster }: Trial, node: Machine, gate: string): Promise<void> {
  const { server } = cluster.engine;
  const wrapper = `#!/bin/sh
case "$*" in *--port=*)
  if mkdir ${gate}/taken 2> /dev/null; then while [ -e ${gate} ]; do sleep 1; done; fi
esac
exec /run/installed/${server.split('/').slice(-2).join('/')} "$@"`;
  writeFileSync(join(node.disk, 'slow-server'), wrapper, { mode: 0o755 });
  const mounts =
    'mkdir /run/installed && mount --bind "$0" /run/installed && mount --bind /srv/slow-server "$1"';
  await node.script(mounts, dirname(dirname(server)), server);
}

/**
 * One server takes long to start, as in a crash recovery. The others must accept writes meanwhile.
 * @param hold makes the next start on a node create `gate/taken`, and wait while `gate` exists
 */
export function slowStart(scope: 'a replica' | 'all nodes', hold: typeof holdServerProgram): Cell {
  return async (trial) => {
    const { cluster } = trial;
    const affected = scope === 'all nodes' ? trial.nodes : [trial.replicas[0]];
    const gate = `${cluster.cluster.directory}-gate`;
    await run('install', ['-d', '-m', '777', gate]);
    try {
      await trial.losePower(...affected);
      for (const node of affected) cluster.cluster.atNextBoot.set(node, () => hold(trial, node, gate));
      await Promise.all(affected.map((node) => cluster.cluster.restorePower(node)));
      await until('the slow start', STEP_MS, () => existsSync(join(gate, 'taken')));
      await Promise.all([pause(SLOW_START_MS), cluster.awaitCommit(STEP_MS)]);
      await trial.judgeStatus(/still (starting|in recovery)/);
    } finally {
      rmSync(gate, { recursive: true });
    }
  };
}
