// @module-tag soak

import {
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { listMarkedProcesses } from '../../../packages/libraries/admin/src/dev-cluster/marked-processes.ts';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import { loadConfiguration } from '../../../packages/programs/lab/src/load-configuration.ts';
import { startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { CAN_RUN_AS_UNIT, UnitDaemon } from '../../harness/loopback/unit-daemon.ts';
import { ROOT } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';

/** An agent that lists its open descriptors and, like many agents, lets its service inherit them. */
const AGENT = `#!/bin/sh
[ -n "$OCF_RESKEY_seen" ] && readlink /proc/$$/fd/* > "$OCF_RESKEY_seen.$1"
pid=$(cat "$OCF_RESKEY_seen.pid" 2> /dev/null)
case "$1" in
start) setsid $OCF_RESKEY_runs < /dev/null > /dev/null 2>&1 & echo $! > "$OCF_RESKEY_seen.pid"
  # The first monitor must not come before the child has become the service.
  until grep -qx sleep /proc/$!/comm && grep -q sleep /proc/$!/cmdline; do [ -e /proc/$! ] || exit 1; done ;;
stop) [ -z "$pid" ] || kill "$pid"; rm -f "$OCF_RESKEY_seen.pid" ;;
monitor) grep -q sleep "/proc/$pid/cmdline" 2> /dev/null || exit 7 ;;
meta-data) cat <<END
<?xml version="1.0"?><resource-agent name="lister" version="1"><version>1.0</version><parameters>
<parameter name="seen" unique="0" required="1"><content type="string"/></parameter>
<parameter name="runs" unique="0" required="1"><content type="string"/></parameter></parameters>
<actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="1s"/><action name="meta-data" timeout="5s"/></actions></resource-agent>
END
esac
exit 0
`;

const FENCE_AGENT = `#!/bin/sh
while read -r line; do case "$line" in action=*) action=\${line#action=} ;; seen=*) seen=\${line#seen=} ;; esac; done
[ -n "$seen" ] && readlink /proc/$$/fd/* > "$seen.fence"
[ "$action" = metadata ] && cat <<END
<?xml version="1.0"?><resource-agent name="fence_lister"><parameters>
<parameter name="action"><content type="string"/></parameter><parameter name="seen"><content type="string"/></parameter>
</parameters><actions><action name="off"/><action name="status"/><action name="monitor"/><action name="metadata"/></actions>
</resource-agent>
END
exit 0
`;

/** A running node, started either by hand or as the systemd unit starts it. */
interface StartedNode {
  readonly directory: string;
  readonly pid: () => number;
  load(text: string): Promise<void>;
  /** Waits until the cluster is idle. Operations in flight when the spawner dies might never be cleaned up. */
  rest(): Promise<void>;
  /** Returns the PIDs of the node's processes whose command line contains `text`. */
  processesWith(text: string): number[];
  stop(): Promise<void>;
}

type Settings = Readonly<Record<string, unknown>>;

async function startByHand(settings: Settings): Promise<StartedNode> {
  const cluster = await startLoopbackCluster({ nodes: 1, settings });
  const [member] = cluster.record.members;
  return {
    directory: cluster.directory,
    pid: () => cluster.supervisor.pidOf('n1')!,
    load: async (text) => void (await loadConfiguration(clientOf(member!), text, 'test')),
    rest: async () => {
      const isIdle = async () => (await clientOf(member!).status()).transition?.state === 'idle';
      await until('the end of all starts', 20_000, isIdle);
    },
    processesWith: (text) => {
      const marked = listMarkedProcesses([member!.marker]);
      return marked.map(({ pid }) => pid).filter((pid) => commandOf(pid).includes(text));
    },
    stop: () => cluster.close(),
  };
}

async function startAsUnit(settings: Settings): Promise<StartedNode> {
  const daemon = new UnitDaemon({ settings });
  await daemon.initCluster();
  return {
    directory: daemon.folder,
    pid: () => daemon.process.pid!,
    load: async (text) => {
      const loaded = daemon.holdfast(['configure', 'load', 'update', '-'], { input: text });
      expect(loaded).toMatchObject({ code: 0 });
    },
    rest: async () => {
      const waited = daemon.holdfast(['status', '--wait', 'idle', '--within', '20']);
      expect(waited).toMatchObject({ code: 0 });
    },
    processesWith: (text) => {
      const pids = readdirSync('/proc').map(Number).filter(Number.isInteger);
      const found = pids.filter((pid) => commandOf(pid).includes(text));
      return text.includes('sleep') ? found : found.filter((pid) => parentOf(pid) === daemon.process.pid);
    },
    stop: async () => {
      daemon.holdfast(['cluster', 'stop', '--all']);
      await daemon.destroy();
    },
  };
}

describe.each([
  { as: 'manually', start: startByHand, runs: true, sleeps: 0 },
  { as: 'like the systemd unit', start: startAsUnit, runs: CAN_RUN_AS_UNIT, sleeps: 2 },
])(
  'the children of a daemon started $as inherit only stdin, stdout and stderr',
  ({ start, runs, sleeps }) => {
    let member: StartedNode;
    let seen = '';
    // A unique sleep duration identifies the services among all processes of the host.
    const seconds = 100_000 + (process.pid % 80_000) * 10 + sleeps;
    const [theirs, ours] = [`sleep ${seconds}`, `sleep ${seconds + 1}`];

    beforeAll(async () => {
      if (!runs) return;
      const directory = join(ROOT, 'node_modules/.cache/holdfast-descriptors');
      for (const [path, text] of [
        [join(directory, 'ocf/test/lister'), AGENT],
        [join(directory, 'fence/fence_lister'), FENCE_AGENT],
      ] as const) {
        mkdirSync(dirname(path), { recursive: true });
        writeFileSync(path, text);
        chmodSync(path, 0o755);
      }
      const settings = {
        agentDirs: [join(ROOT, 'resource-agents/dist/ocf'), join(directory, 'ocf')],
        fenceAgentDirs: [join(directory, 'fence')],
      };
      member = await start(settings);
      seen = join(member.directory, 'seen');
      const monitor = 'op monitor interval=1s timeout=20s';
      await member.load(`
      primitive fence stonith:fence_lister meta provides=power params seen="${seen}" ${monitor}
      primitive ours ocf:holdfast:service params command="exec ${ours}" ${monitor}
      primitive theirs ocf:test:lister params seen="${seen}" runs="${theirs}" ${monitor}`);
    });

    afterAll(() => member?.stop());

    /** Waits for a new spawner and new services, checks their descriptors and returns their PIDs. */
    async function checkDescriptors(before: readonly number[]): Promise<number[]> {
      const fresh = (text: string) =>
        until(text, 40_000, () => member.processesWith(text).find((pid) => !before.includes(pid)));
      const spawner = await fresh('spawner.mjs');
      const services = [await fresh(theirs), await fresh(ours)];
      // Poll, because a starting program briefly opens its libraries. An inherited descriptor stays open.
      for (const pid of services)
        await expect.poll(() => descriptorsOf(pid)).toEqual(Array(3).fill(expect.anything()));
      // The spawner has its own descriptors for its children, but must share none with the daemon.
      const daemons = descriptorsOf(member.pid()).slice(3).map(targetOf);
      const shared = descriptorsOf(spawner)
        .slice(3)
        .map(targetOf)
        .filter((each) => daemons.includes(each));
      expect(shared.filter((each) => !/^anon_inode:|^\/dev\/null$/.test(each))).toEqual([]);
      for (const run of ['start', 'monitor', 'fence']) {
        const listed = await until(run, 20_000, () => readFileSync(`${seen}.${run}`, 'utf8') || undefined);
        // The listing shell also has its script open, and its stdout is redirected to the list.
        const given = listed.split('\n').filter((each) => each !== '' && !/lister$|\/seen\./.test(each));
        expect({ run, given }).toEqual({ run, given: Array(2).fill(expect.anything()) });
      }
      return [spawner, ...services];
    }

    test.runIf(runs)(
      'holds for agents, fence agents, services and the spawner, also after each is restarted',
      async () => {
        const first = await checkDescriptors([]);
        await member.rest();
        for (const run of ['start', 'monitor', 'fence']) rmSync(`${seen}.${run}`);
        for (const pid of first) process.kill(pid, 'SIGKILL');
        await checkDescriptors(first);
      },
    );
  },
);

function commandOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
  } catch {
    return '';
  }
}

function parentOf(pid: number): number {
  try {
    return Number(/^PPid:\s*(\d+)$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
  } catch {
    return 0;
  }
}

/** Returns the open descriptors of a process, skipping any that it closes while they are read. */
function descriptorsOf(pid: number): string[] {
  const names = readdirSync(`/proc/${pid}/fd`).sort((a, b) => Number(a) - Number(b));
  return names.flatMap((name) => {
    try {
      return [`${name} ${readlinkSync(`/proc/${pid}/fd/${name}`)}`];
    } catch {
      return [];
    }
  });
}

function targetOf(descriptor: string): string {
  return descriptor.slice(descriptor.indexOf(' ') + 1);
}
