// @module-tag soak

import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { clientOf, killNode } from '../../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { HOLDFAST, ROOT } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';

interface Posted {
  readonly member: string;
  readonly incident: {
    readonly id: string;
    readonly status: string;
    readonly code: string;
    readonly summary: string;
    readonly cause: string | null;
    readonly durationSeconds?: number;
  };
}

/** An agent whose start fails while the file `broken-RESOURCE` exists. */
const agentIn = (folder: string) => `#!/bin/sh
state=${folder}/$OCF_RESOURCE_INSTANCE@$OCF_RESKEY_CRM_meta_on_node
case $1 in
meta-data) echo '<resource-agent name="svc"><parameters><parameter name="release"/></parameters><actions/></resource-agent>';;
start) [ -e ${folder}/broken-$OCF_RESOURCE_INSTANCE ] || exec touch "$state"
  echo 'ocf-exit-reason:syntax error in app.conf' >&2; exit 1;;
stop) rm -f "$state";;
monitor) [ -e "$state" ] || exit 7;;
esac
`;

const configuration = (port: number) => `
property incident-delay=4s
rsc_defaults resource-stickiness=100
primitive fence stonith:fence_dev params directory="{cluster}" marker="{marker}" pid_file="%n/holdfastd.pid" \\
    pcmk_host_list="{members}"
primitive vip ocf:test:svc op monitor interval=5s
primitive app ocf:test:svc op monitor interval=5s
group shop vip app
alert hook webhook meta send=incidents to http://127.0.0.1:${port}/
`;

describe('each fault gives one alert and one "resolved", across a change of leader', () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-incident-alerts-'));
  const posted: Posted[] = [];
  const receiver = createServer(async (request, response) => {
    posted.push((await json(request)) as Posted);
    response.end();
  });
  let cluster: LoopbackCluster;

  const member = (name: string) => cluster.record.members.find((each) => each.name === name)!;
  const othersThan = (name: string) =>
    cluster.record.members.map((each) => each.name).filter((each) => each !== name);
  const holdfast = async (on: string, ...args: readonly string[]) => {
    const env = { ...process.env, HOLDFAST_SOCKET: member(on).socket };
    return (await promisify(execFile)(HOLDFAST, args, { env })).stdout;
  };
  const powerOff = (name: string) => {
    killNode(cluster.record, name);
    for (const id of ['vip', 'app']) rmSync(join(folder, `${id}@${name}`), { force: true });
  };
  const settled = () =>
    until('a whole cluster', 60_000, async () => {
      const status = await clientOf(cluster.record.members[0]!).status();
      const isWhole = status.nodes.every(({ state }) => state === 'online') && status.incidents === undefined;
      return isWhole && status.transition?.state === 'idle' && (status.leader ?? undefined);
    });
  const message = (status: string) =>
    until(`the message "${status}"`, 60_000, () => posted.find(({ incident }) => incident.status === status));
  const expectOnly = async (code: string) => {
    await message('resolved');
    await settled();
    expect(posted.map(({ incident }) => `${incident.status} ${incident.code}`)).toEqual([
      `open ${code}`,
      `resolved ${code}`,
    ]);
    expect(posted[1]?.incident.id).toBe(posted[0]?.incident.id);
    expect(posted[1]?.incident.durationSeconds).toBeGreaterThanOrEqual(4);
  };

  beforeAll(async () => {
    await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve));
    mkdirSync(join(folder, 'agents/test'), { recursive: true });
    writeFileSync(join(folder, 'agents/test/svc'), agentIn(folder), { mode: 0o755 });
    writeFileSync(join(folder, 'cluster.crm'), configuration((receiver.address() as AddressInfo).port));
    const settings = { agentDirs: [join(folder, 'agents'), join(ROOT, 'resource-agents/dist/ocf')] };
    cluster = await startLoopbackCluster({ example: folder, settings, restartDelayMs: 3_600_000 });
  });

  beforeEach(() => void posted.splice(0));

  afterAll(async () => {
    receiver.close();
    await cluster?.close();
    rmSync(folder, { recursive: true });
  });

  test('a bad deploy', async () => {
    const leader = await settled();
    const other = othersThan(leader)[0]!;
    writeFileSync(join(folder, 'broken-app'), '');
    await holdfast(other, 'resource', 'param', 'app', 'set', 'release', '2');
    const { incident } = await message('open');
    expect(incident.summary).toMatch(/app.* not running/);
    expect(incident.cause).toContain('syntax error in app.conf');
    process.kill(cluster.supervisor.pidOf(leader)!, 'SIGTERM');
    await until('the leader to exit', 60_000, () => cluster.supervisor.pidOf(leader) === undefined);
    cluster.supervisor.start(member(leader));
    rmSync(join(folder, 'broken-app'));
    await holdfast(other, 'resource', 'cleanup', 'app');
    await expectOnly('RESOURCE_DOWN');
    expect(posted[1]?.member).not.toBe(posted[0]?.member);
    const report = await holdfast(other, 'history', 'incident', incident.id);
    expect(report).toContain('syntax error in app.conf');
    expect(report).toMatch(/Downtime[\s\S]*app: \d/);
  });

  test('a failed fencing of the leader', async () => {
    const leader = await settled();
    const other = othersThan(leader)[0]!;
    await holdfast(other, 'configure', 'location', 'on-leader', 'shop', '1000:', leader);
    await holdfast(other, 'status', '--wait', `app@${leader}`);
    await holdfast(other, 'resource', 'param', 'fence', 'set', 'directory', '/nonexistent');
    await settled();
    powerOff(leader);
    const { incident } = await message('open');
    expect(incident.summary).toMatch(new RegExp(`^${leader} is lost and not fenced; vip, app `));
    await holdfast(other, 'resource', 'param', 'fence', 'set', 'directory', cluster.directory);
    await holdfast(other, 'node', 'confirm', leader, '--powered-off', '--reason', 'test');
    await message('resolved');
    cluster.supervisor.start(member(leader));
    await expectOnly('FENCING_FAILED');
  });

  test('a lost quorum', async () => {
    const leader = await settled();
    const [second, survivor] = othersThan(leader) as [string, string];
    for (const name of [leader, second]) powerOff(name);
    const { member: sender, incident } = await message('open');
    expect(sender).toBe(survivor);
    expect(incident.summary).toContain(`NO QUORUM: ${survivor} cannot start resources`);
    cluster.supervisor.start(member(leader));
    await message('resolved');
    cluster.supervisor.start(member(second));
    await expectOnly('NO_QUORUM');
    expect(await holdfast(leader, 'history')).toContain(
      `the cluster lost quorum: ${survivor} had no contact`,
    );
  });
});
