// @module-tag system

import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { StatusReport } from '@holdfast/protocol';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-ownership-'));
const CALLS = join(directory, 'calls');

/** An agent that identifies its service by the parameter `name` and records every call that changes it. */
const AGENT = `#!/bin/sh
state=${directory}/$HOLDFAST_NODE-$OCF_RESKEY_name
case $1 in
meta-data) echo '<resource-agent name="svc"><parameters>
<parameter name="name"><content type="string"/></parameter></parameters><actions/></resource-agent>'; exit 0;;
monitor) exit $(cat $state 2> /dev/null || echo 7);;
start|demote) echo 0 > $state;;
promote) echo 8 > $state;;
stop) rm -f $state;;
*) exit 3;;
esac
echo $1 $OCF_RESKEY_name $HOLDFAST_NODE >> ${CALLS}
`;

let cluster: LoopbackCluster;

beforeAll(async () => {
  mkdirSync(join(directory, 'test'));
  writeFileSync(join(directory, 'test/svc'), AGENT, { mode: 0o755 });
  const settings = { agentDirs: [directory], heartbeatIntervalMs: 500, detectionTimeoutMs: 15_000 };
  cluster = await startLoopbackCluster({ settings });
});

afterAll(async () => {
  await cluster?.close();
  rmSync(directory, { recursive: true, force: true });
});

function takeCalls(): string[] {
  const calls = readFileSync(CALLS, 'utf8').split('\n').filter(Boolean);
  writeFileSync(CALLS, '');
  return calls;
}

test('instances that a stopped daemon left running are never duplicated, even after a rename', async () => {
  const { record, supervisor } = cluster;
  const [first, second, away] = [record.members[0]!, record.members[1]!, record.members[2]!];
  const holdfast = (...args: string[]) =>
    promisify(execFile)(join(ROOT, 'node_modules/.bin/holdfast'), [...args, '--socket', first.socket]);
  const settled = (what: string, holds: (status: StatusReport) => boolean) =>
    until(what, 60_000, async () => {
      const status = await clientOf(first).status({ timeoutMs: 2000 });
      return status.transition?.state === 'idle' && holds(status) && status;
    });
  const roleOn = (status: StatusReport, id: string, node: string) =>
    status.resources.find((each) => each.id === id)?.copies?.find((each) => each.node === node)?.role;
  const stopDaemon = async (name: string) => {
    process.kill(supervisor.pidOf(name)!, 'SIGTERM');
    await until(`the exit of ${name}`, 60_000, () => supervisor.pidOf(name) === undefined);
  };
  const isOnline = (status: StatusReport, name: string) =>
    status.nodes.some((each) => each.name === name && each.state === 'online');

  const file = join(directory, 'cluster.crm');
  writeFileSync(
    file,
    `property fencing-enabled=false
${['db', 'web', 'one', 'plain', 'old'].map((id) => `primitive ${id} ocf:test:svc params name=${id}`).join('\n')}
clone dbs db meta promotable=true
clone ones one meta clone-max=1
location primary dbs rule role=Promoted 100: #uname eq ${away.name}
${['ones', 'plain', 'old'].map((id) => `location ${id}-home ${id} 100: ${away.name}`).join('\n')}
location web-home web 100: ${second.name}
order db-then-web Mandatory: dbs:promote web:start
`,
  );
  await holdfast('configure', 'load', 'update', file);
  await settled('the start of web', (status) => roleOn(status, 'web', second.name) === 'Started');
  await holdfast('node', 'maintenance', away.name);
  await settled('the maintenance', ({ resources }) => resources.some(({ maintenance }) => maintenance));
  takeCalls();

  await stopDaemon(away.name);
  const unattended = await settled('the departure', (status) => !isOnline(status, away.name));
  expect(['db', 'one'].map((id) => roleOn(unattended, id, away.name))).toEqual(['Promoted', 'Started']);
  expect(takeCalls()).toEqual([]);

  await expect(holdfast('configure', 'rename', 'plain', 'simple')).rejects.toThrow(away.name);
  await holdfast('configure', 'rename', 'db', 'pg', '--force');
  await holdfast('configure', 'rename', 'plain', 'simple', '--force');
  await holdfast('configure', 'delete', 'old-home', 'old', '--force');
  // A change that is larger than the state causes a snapshot.
  for (const letter of 'xy') await holdfast('configure', 'rsc_defaults', `filler=${letter.repeat(30_000)}`);
  await holdfast('cluster', 'stop', '--all');
  await supervisor.waitForAllExited(60_000);
  for (const member of [first, second]) supervisor.start(member);
  await settled('the restart', (status) => isOnline(status, first.name) && isOnline(status, second.name));
  await holdfast('node', 'ready', away.name);
  await settled('the end of the maintenance', ({ nodes }) => nodes.every(({ maintenance }) => !maintenance));
  expect(takeCalls().filter((call) => /^(start|promote) /.test(call))).toEqual([]);

  supervisor.start(away);
  await settled(
    'the takeover by the new names',
    (status) =>
      roleOn(status, 'pg', away.name) === 'Promoted' &&
      roleOn(status, 'simple', away.name) === 'Started' &&
      status.resources.every(({ removed }) => !removed),
  );
  expect(takeCalls()).toContain(`stop old ${away.name}`);
  await stopDaemon(away.name);
  await settled('a clean departure', ({ nodes }) => nodes.some(({ state }) => state === 'offline'));
}, 300_000);
