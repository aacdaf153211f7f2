// @module-tag soak

import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { clientOf, killNode, pauseNode } from '../../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { run } from '../../harness/run-command.ts';
import { pause, scaled, until } from '../../harness/timing.ts';

const HANDLER = '/usr/lib/drbd/crm-fence-peer.sh';
const reason = existsSync(HANDLER) ? undefined : 'drbd-utils is not installed';
if (reason) console.warn(`DRBD's fence handler: skipped, ${reason}`);

/** The priority lets n1, the primary, fence without a delay. */
const CONFIGURATION = `
primitive power stonith:fence_dev params directory="{cluster}" marker="{marker}" pid_file="%n/holdfastd.pid" \\
  pcmk_host_list="{members}"
primitive disk ocf:test:disk params drbd_resource=r0
clone disks disk meta promotable=true priority=1
`;

/** Stands in for `ocf:linbit:drbd`. The handler finds the clone by the parameter. */
const DISK_AGENT = `#!/bin/sh
state=$HA_RSCTMP/disk
case $1 in
  meta-data) echo '<resource-agent name="disk"><version>1.1</version><parameters>
    <parameter name="drbd_resource"><content type="string"/></parameter></parameters><actions/></resource-agent>' ;;
  start) echo 0 >"$state"; [ "$HOLDFAST_NODE" != n1 ] || crm_master -l reboot -v 100 ;;
  promote) echo 8 >"$state" ;;
  demote) echo 0 >"$state" ;;
  stop) rm -f "$state" ;;
  monitor) [ -e "$state" ] || exit 7; exit "$(cat "$state")" ;;
esac
`;

/** Wraps `fence_dev`. Before it fences, it runs the script `before`, which may be slow or fail. */
const FENCE_AGENT = `#!/bin/sh
input=$(cat)
case $input in *action=reboot* | *action=off*) sh "$(dirname "$0")/before" || exit 1 ;; esac
printf '%s\\n' "$input" | '${ROOT}/resource-agents/dist/fence/fence_dev' "$@"
`;

/** Longer than a node keeps a request while there is no leader. */
const LONG_ELECTION_MS = 6000;
/** How long the handler's first query waits for a leader. */
const LOCAL_QUERY_MS = 30_000;

describe.skipIf(reason)("Debian's crm-fence-peer.sh on the primary of two nodes", () => {
  let directory = '';
  let cluster: LoopbackCluster;
  const primary = () => cluster.record.members[0]!;
  const commands = () => join(primary().directory, 'state/commands');
  const status = () => clientOf(primary()).status();
  const localCib = () => run(join(commands(), 'cibadmin'), ['-Ql']);
  const hasConstraint = async () => (await localCib()).includes('id="drbd-fence-by-handler-r0-disks"');

  function write(path: string, text: string): void {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text, { mode: 0o755 });
  }

  /** Calls a handler as `drbdadm` does. Returns its exit code, and its log to explain a failure. */
  function call(action: 'fence' | 'unfence', ...options: string[]): Promise<{ code: number; log: string }> {
    const env = {
      PATH: `${directory}/bin:${commands()}:/usr/bin:/bin`,
      DRBD_RESOURCE: 'r0',
      DRBD_MINOR: '0',
      DRBD_PEER: 'n2',
    };
    const script = join(directory, `bin/crm-${action}-peer.sh`);
    return new Promise((resolve) => {
      const child = execFile(
        script,
        ['--lock-file', 'NONE', ...options],
        { env, timeout: scaled(60_000) },
        () => resolve({ code: child.exitCode ?? -1, log: readFileSync(join(directory, 'log'), 'utf8') }),
      );
    });
  }

  async function expectExit(handler: ReturnType<typeof call>, expected: number): Promise<void> {
    const { code, log } = await handler;
    expect(code, log).toBe(expected);
  }

  function setPeerDisk(state: 'UpToDate' | 'DUnknown'): void {
    write('proc-drbd', ` 0: cs:WFConnection ro:Primary/Unknown ds:UpToDate/${state} C s---d-\n`);
  }

  /** Boots the secondary if it is down, and removes the constraint as DRBD does after the resynchronization. */
  async function resynchronize(): Promise<void> {
    cluster.supervisor.start(cluster.record.members[1]!);
    await until('two voters', 60_000, async () =>
      (await status()).nodes.every(({ state, voter }) => state === 'online' && voter),
    );
    setPeerDisk('UpToDate');
    await expectExit(call('unfence'), 0);
    expect(await hasConstraint()).toBe(false);
    setPeerDisk('DUnknown');
  }

  async function loseSecondary(beforeFencing: string): Promise<void> {
    write('fence/before', beforeFencing);
    killNode(cluster.record, 'n2');
    await until('the tie', 20_000, async () => (await status()).leader === null);
  }

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'holdfast-drbd-'));
    const script = readFileSync(HANDLER, 'utf8').replaceAll('/proc/drbd', join(directory, 'proc-drbd'));
    write('bin/crm-fence-peer.sh', script);
    write('bin/crm-unfence-peer.sh', script);
    write('bin/uname', '#!/bin/sh\necho n1\n');
    write('bin/logger', `#!/bin/sh\nexec cat >>'${directory}/log' 2>&1\n`);
    write('log', '');
    write('ocf/test/disk', DISK_AGENT);
    write('fence/fence_dev', FENCE_AGENT);
    write('fence/before', 'true');
    write('cluster.crm', CONFIGURATION);
    setPeerDisk('DUnknown');
    const settings = { agentDirs: [join(directory, 'ocf')], fenceAgentDirs: [join(directory, 'fence')] };
    cluster = await startLoopbackCluster({ example: directory, nodes: 2, settings, restartDelayMs: 600_000 });
    const state = join(primary().agentsDirectory, 'disk');
    await until('the promotion', 30_000, () => readFileSync(state, 'utf8') === '8\n');
  });

  afterAll(async () => {
    await cluster?.close();
    rmSync(directory, { recursive: true, force: true });
  });

  test('places the constraint if only the replication link is cut, and recognizes it later', async () => {
    await expectExit(call('fence'), 4);
    expect(await hasConstraint()).toBe(true);
    await expectExit(call('fence'), 4);
  });

  // A stopped process keeps its sockets open and sends nothing, like a host that has lost power.
  test('waits for fencing if DRBD notices the loss of the secondary first', async () => {
    await resynchronize();
    pauseNode(cluster.record, 'n2');
    await expectExit(call('fence'), 7);
    expect(await hasConstraint()).toBe(true);
  });

  test('waits for a slow fence device if the cluster notices first', async () => {
    await resynchronize();
    await loseSecondary(`sleep ${LONG_ELECTION_MS / 1000 + 2}`);
    const patient = call('fence');
    // This one stops waiting for the fencing after one query, so that its write has to wait for the leader.
    const impatient = call('fence', '--timeout', '0', '--id-prefix', 'impatient');
    await expectExit(patient, 7);
    await expectExit(impatient, 5);
    expect(await hasConstraint()).toBe(true);
    expect(await localCib()).toContain('id="impatient-r0-disks"');
  });

  test('keeps I/O suspended while the fence device is dead, until the operator confirms', async () => {
    await resynchronize();
    await loseSecondary('false');
    const handler = call('fence', '--timeout', '31536000', '--dc-timeout', '31536000');
    expect(await Promise.race([handler, pause(LONG_ELECTION_MS)])).toBeUndefined();
    expect(await localCib()).toMatch(/uname="n2" in_ccm="false" crmd="offline" .*expected="member"/);
    expect(await hasConstraint()).toBe(false);
    await clientOf(primary()).confirmFenced({ node: 'n2', operator: 'test', reason: 'it was killed' });
    await expectExit(handler, 7);
    expect(await hasConstraint()).toBe(true);
  });

  // The other side of a partition may have removed the constraint, and may then promote the peer.
  test("does not trust a constraint in the node's own copy while there is no leader", async () => {
    await resynchronize();
    await expectExit(call('fence'), 4);
    await loseSecondary('false');
    const handler = call('fence', '--timeout', '31536000', '--dc-timeout', '31536000');
    expect(await Promise.race([handler, pause(LOCAL_QUERY_MS + LONG_ELECTION_MS)])).toBeUndefined();
    await clientOf(primary()).confirmFenced({ node: 'n2', operator: 'test', reason: 'it was killed' });
    await expectExit(handler, 4);
    expect(await hasConstraint()).toBe(true);
  });
});
