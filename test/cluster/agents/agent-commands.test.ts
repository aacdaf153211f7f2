// @module-tag system

import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import { loadConfiguration } from '../../../packages/programs/lab/src/load-configuration.ts';
import { errorText, readRecording } from '../../conformance/agent-commands/recorded-calls.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { pause, scaled, until } from '../../harness/timing.ts';

/** The node ids are those that Corosync assigned in the recordings. */
const CONFIGURATION = `
  node 1: n1
  node 2: n2
  node 3: n3
  property stonith-enabled=false no-quorum-policy=stop`;

const DUMMY = '/usr/lib/ocf/resource.d/pacemaker/Dummy';
/** Time allowed for an update to reach all nodes before a call that cannot be retried. Milliseconds. */
const PROPAGATION_MS = 300;
/** Matches read-only calls, which can be retried until an update has reached all nodes. */
const READ_ONLY_CALL = /\s(-G|--query)\b|^attrd_updater .*-Q\b/;
/** Another node's score arrives through the Raft log, so it is polled even if the recording has no pause. */
const SCORE_OF_PEER = /crm_attribute -p -G -N n2\b/;
const RECORDINGS = [
  'nodes',
  'cluster-options',
  'permanent-attributes',
  'attributes-until-reboot',
  'promotion-scores',
  'attrd-updater',
];

describe("the commands that agents call behave like Pacemaker's", () => {
  let cluster: LoopbackCluster;
  let directory = '';

  beforeAll(async () => {
    cluster = await startLoopbackCluster();
    const [first] = cluster.record.members;
    await loadConfiguration(clientOf(first!), CONFIGURATION, 'test');
    directory = join(first!.directory, 'state/commands');
  });

  afterAll(() => cluster?.close());

  /** Runs a command as an agent does, in a shell that finds it through `PATH`. */
  function call(command: string): Promise<{ code: number; stdout: string; stderr: string }> {
    const options = { env: { PATH: `${directory}:/usr/bin:/bin` }, timeout: scaled(20_000) };
    return new Promise((resolve) => {
      const child = execFile('/bin/sh', ['-c', command], options, (_error, stdout, stderr) =>
        resolve({ code: child.exitCode ?? -1, stdout, stderr }),
      );
    });
  }

  test.each(RECORDINGS)('%s matches the recording', async (name) => {
    const path = fileURLToPath(new URL(`../../conformance/agent-commands/${name}.txt`, import.meta.url));
    for (const recorded of readRecording(path)) {
      const { command, code, stdout, stderr, afterPause } = recorded;
      // Usage messages are not compared, because ours differ from Pacemaker's.
      const errorsOf = (text: string) => (code === 64 ? '' : errorText(text));
      const compare = async () => {
        const answer = await call(command);
        const got = { code: answer.code, stdout: answer.stdout, errors: errorsOf(answer.stderr) };
        expect({ command, ...got }).toEqual({ command, code, stdout, errors: errorsOf(stderr) });
        return true;
      };
      if ((afterPause && READ_ONLY_CALL.test(command)) || SCORE_OF_PEER.test(command))
        await until(command, 10_000, compare);
      else {
        if (afterPause) await pause(PROPAGATION_MS);
        await compare();
      }
    }
  });

  test('crm_simulate reports an empty transition to an agent that waits for an idle cluster', async () => {
    const socket = cluster.record.members[0]!.socket;
    const { code, stdout } = await call(`HOLDFAST_SOCKET='${socket}' crm_simulate -LS`);
    expect(code).toBe(0);
    expect(stdout).toMatch(/\nTransition Summary:\n\nExecuting Cluster Transition:\n/);
    expect(stdout).not.toContain('execution date');
  });

  test("commands use CIB_file instead of the cluster, and respect the caller's time zone", async () => {
    const copy = join(directory, 'copy.xml');
    const ask = 'crm_attribute -t crm_config -n batch-limit';
    expect(await call(`cibadmin -Q >${copy} && export CIB_file=${copy} && ${ask} -v 7`)).toMatchObject({
      code: 0,
    });
    expect(await call(`CIB_file=${copy} ${ask} -G -q`)).toEqual({ code: 0, stdout: '7\n', stderr: '' });
    expect(await call(`${ask} -G -q`)).toMatchObject({ code: 105 });
    const local = await call("TZ=Asia/Kolkata iso8601 -L -d '2020-01-01 10:00'");
    expect(local).toEqual({ code: 0, stdout: 'Date: 2020-01-01 10:00:00 +05:30\n', stderr: '' });
  });

  test('the CLI lets the daemon run an agent and writes the output file itself', async () => {
    const file = join(directory, 'validated.txt');
    const validate = 'crm_resource --validate --class ocf --provider nobody --agent nothing';
    const direct = await call(`${validate} --output-as=xml`);
    expect(direct.stdout).toContain('<resource-agent-action action="validate"');
    const redirected = await call(`${validate} --output-as=xml --output-to=${file}; cat ${file}`);
    expect(redirected.stdout).toBe(direct.stdout);
  });

  test('crm_mon lists every member and the leader in XML', async () => {
    const { stdout } = await call('crm_mon -1X');
    expect(stdout.match(/<node name="\w+" id="\d+" online="true"/g)).toHaveLength(3);
    expect(stdout.match(/is_dc="true"/g)).toHaveLength(1);
  });

  test('a ticket granted on one node is visible on another', async () => {
    expect(await call('crm_ticket -t siteA --grant --force')).toEqual({ code: 0, stdout: '', stderr: '' });
    const other = join(cluster.record.members[1]!.directory, 'state/commands/crm_ticket');
    expect(await call(`'${other}' -t siteA --get-attr granted`)).toMatchObject({ code: 0, stdout: 'true\n' });
  });

  // All three nodes share the host's /run, where this agent keeps its state file.
  test.skipIf(!existsSync(DUMMY))(
    "Pacemaker's Dummy agent runs on exactly one node of a development cluster",
    async () => {
      const first = clientOf(cluster.record.members[0]!);
      await loadConfiguration(first, 'primitive dummy ocf:pacemaker:Dummy', 'test');
      const node = await until('the start', 20_000, async () => {
        const { resources } = await first.status();
        return resources.find(({ id, role }) => id === 'dummy' && role === 'Started')?.nodes[0];
      });
      const holders = cluster.record.members.filter(({ agentsDirectory }) =>
        existsSync(join(agentsDirectory, 'Dummy-dummy.state')),
      );
      expect(holders.map(({ name }) => name)).toEqual([node]);
    },
  );
});
