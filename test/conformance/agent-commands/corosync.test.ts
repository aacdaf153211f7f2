import { fileURLToPath } from 'node:url';
import { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { beforeAll, expect, test } from 'vitest';
import type { Cluster } from '../../../packages/compat/pacemaker-tools/src/cluster.ts';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { readRecording } from './recorded-calls.ts';
import { bootRecordedCluster } from './recorded-cluster.ts';
import { viewOf } from './small-cluster-view.ts';

const world = new InMemoryWorld();
beforeAll(() => bootRecordedCluster(world));

/** Returns a three-node cluster with two links per node. The second link to n2 is down. */
function clusterOf(self: string): Cluster {
  const reach = ['n1', 'n2', 'n3'].map((name, at) => ({
    name,
    addresses: [10, 20].map((net) => `10.0.${net}.${11 + at}:7800`),
    connected: name === self ? [] : [true, name !== 'n2'],
  }));
  return { ...viewOf(world, self), reach: async () => reach };
}

function call(line: string, self = 'n1') {
  const [program = '', ...args] = line.split(' ');
  return runProgram({ program, args, environment: {} }, clusterOf(self));
}

const RECORDING = fileURLToPath(new URL('./corosync.txt', import.meta.url));

test.each(readRecording(RECORDING))('$command', async ({ command, code, stdout, stderr }) => {
  expect(await call(command)).toEqual({ code, stdout, stderr });
});

/** Returns the expected output in Corosync's format, with `*` for the date and the ring ID. */
const status = (nodes: number, quorate: boolean) => `Quorum information
------------------
Date:             *
Quorum provider:  holdfast
Nodes:            ${nodes}
Node ID:          1
Ring ID:          *
Quorate:          ${quorate ? 'Yes' : 'No'}

Votequorum information
----------------------
Expected votes:   3
Highest expected: 3
Total votes:      ${nodes}
Quorum:           2 ${quorate ? ' ' : 'Activity blocked'}
Flags:            ${quorate ? 'Quorate ' : ''}

Membership information
----------------------
`;

test('corosync-quorumtool reports quorum in its output and in the exit code that monitoring scripts read', async () => {
  const output = async () => {
    const { code, stdout } = await call('corosync-quorumtool -s');
    const [text = ''] = stdout.split('    Nodeid');
    const plain = text.replace(/(?<=Date: +)\w{3} \w{3} [ \d]\d [\d:]{8} \d{4}/, '*');
    return { code, text: plain.replace(/(?<=Ring ID: +)[\da-f]+\.[\da-f]+/, '*') };
  };
  expect(await output()).toEqual({ code: 0, text: status(3, true) });
  for (const name of ['n2', 'n3']) world.kill(name, true);
  world.run(5000);
  expect(await output()).toEqual({ code: 2, text: status(1, false) });
});

test.each([
  ['corosync-quorumtool -m', 'holdfast status --watch'],
  ['corosync-quorumtool -v 2 -n 1', 'every voter has exactly one vote'],
  ['corosync-quorumtool --nonsense', 'Unknown option --nonsense'],
  ['corosync-cfgtool -k 2', 'holdfast node fence NODE'],
  ['corosync-cfgtool -H --force', 'systemctl stop holdfastd'],
  ['corosync-cfgtool -a 9', 'Could not get node address for nodeid 9'],
])('%s is refused', async (line, output) => {
  const answer = await call(line);
  expect(answer).toMatchObject({ code: 1, stdout: '' });
  expect(answer.stderr).toContain(output);
});
