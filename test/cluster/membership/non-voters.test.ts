// @module-tag soak
// @module-tag scalable
// @module-tag load

import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { clientOf, killNode } from '../../../packages/programs/lab/src/dev-faults.ts';
import { freePort } from '../../../packages/programs/lab/src/free-address.ts';
import { OWN_PORT } from '../../harness/loopback/loopback-addresses.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { HOLDFAST } from '../../harness/paths.ts';
import { pause, until } from '../../harness/timing.ts';

const VOTERS = 3;
/** The soak test has more non-voters than the twelve to which gossipsub forwards a message. */
const NODES = Number(process.env.HOLDFAST_NODES ?? 5);

describe('a cluster with many non-voters', () => {
  let cluster: LoopbackCluster;
  const posted: string[] = [];
  const receiver = createServer(async (request, response) => {
    posted.push(Buffer.concat(await request.toArray()).toString());
    response.end('ok');
  });
  const member = (at: number) => cluster.record.members.at(at)!;
  /** The nodes that end up without a vote. They include the first leader, and come first by name. */
  const nonVoters = () => cluster.record.members.slice(0, -VOTERS);
  const holdfast = async (at: number, ...args: readonly string[]) => {
    const env = { ...process.env, HOLDFAST_SOCKET: member(at).socket };
    return (await promisify(execFile)(HOLDFAST, [...args], { env })).stdout;
  };
  const configure = (text: string) => {
    const file = join(cluster.directory, 'change.crm');
    writeFileSync(file, text);
    return holdfast(0, 'configure', 'load', 'update', file);
  };
  const onAll = (
    what: string,
    members: Readonly<ReturnType<typeof nonVoters>>,
    holds: (status: string) => boolean,
  ) =>
    until(what, 30_000, async () => {
      const reports = await Promise.all(members.map((each) => clientOf(each).status()));
      return reports.every((each) => holds(JSON.stringify(each)));
    });

  beforeAll(async () => {
    const settings = { heartbeatIntervalMs: 800 };
    cluster = await startLoopbackCluster({ nodes: NODES, settings });
  });

  afterAll(async () => {
    receiver.closeAllConnections();
    receiver.close();
    // Without quorum, each daemon would take seconds to refuse a clean stop.
    await cluster?.supervisor.stopAll(0);
    await cluster?.close();
  });

  test('node vote takes votes, and the non-voters close their connections without a warning', async () => {
    const sinceMs = Date.now();
    for (const { name } of nonVoters())
      expect(await holdfast(1, 'node', 'vote', name, 'off')).toContain('does not vote');
    expect((await clientOf(member(0)).status()).votes.total).toBe(VOTERS);
    await until('the sparse mesh', 30_000, async () => {
      const ends = nonVoters().map(({ addresses }) => addresses[0]!.split(':')[0]!);
      const sockets = (await promisify(execFile)('ss', ['-Htn', 'state', 'established'])).stdout.split('\n');
      return sockets.every((line) => ends.filter((each) => line.includes(`${each}:`)).length < 2);
    });
    const records = cluster.record.members.flatMap(({ logFile }) =>
      readFileSync(logFile, 'utf8').trim().split('\n'),
    );
    const complaints = records.filter((line) => /"(link-down|peer-lost|peer-unreachable)"/.test(line));
    expect(complaints.filter((line) => JSON.parse(line).time >= sinceMs)).toEqual([]);
    expect(await holdfast(0, 'status', '--all')).toContain(
      NODES > 16 ? `${NODES - VOTERS} non-voting nodes online` : 'non-voting',
    );
  });

  test('a non-voter gets answers from all nodes through a voter', async () => {
    const { machines, unheard } = await clientOf(member(0)).machines([]);
    expect([machines.length, unheard]).toEqual([NODES, []]);
    expect(await holdfast(0, 'tool', 'corosync-cfgtool', '-s')).not.toContain('disconnected');
  });

  test('what one non-voter publishes reaches all others', async () => {
    // Only the node on which an agent runs reports it, so the failed delivery is known to no other node.
    await configure(
      'primitive one ocf:holdfast:service params command="sleep 1000"\n' +
        `location only one rule -inf: #uname ne ${member(1).name}\nalert broken /bin/false select resources to nobody`,
    );
    await onAll('the status everywhere', cluster.record.members, (status) =>
      status.includes('"role":"Started"'),
    );
    await onAll('the warning everywhere', cluster.record.members, (status) =>
      status.includes('Alert broken'),
    );
  });

  test('the loss of quorum is reported once, by a voter, and every non-voter learns of the incident', async () => {
    const port = await freePort(OWN_PORT + 10);
    await new Promise<void>((resolve) => receiver.listen(port, '127.0.0.1', resolve));
    await configure(`property incident-delay=1s\nalert hook webhook to http://127.0.0.1:${port}/`);
    cluster.supervisor.stopRestarting();
    for (const at of [-1, -2]) killNode(cluster.record, member(at).name);
    await onAll('the incident everywhere', nonVoters(), (status) => /"incidents":.*"NO_QUORUM"/.test(status));
    await until('the alert', 30_000, async () => posted.some((each) => each.includes('NO_QUORUM')));
    await pause(3000);
    expect(posted.filter((each) => each.includes('NO_QUORUM'))).toHaveLength(1);
  });

  test('a non-voter refuses a forced recovery while other non-voters run', async () => {
    killNode(cluster.record, member(-3).name);
    await until('the loss of the last voter', 30_000, async () =>
      (await clientOf(member(0)).status()).nodes.every(({ links }) => links.every(({ up }) => !up)),
    );
    // The status suggests a forced recovery only after ten minutes.
    expect(await holdfast(0, 'status', '--all')).toMatch(/^(?!.*cluster recover).*NO QUORUM/s);
    const flags = ['--survivor', member(0).name, '--reason', 'test', '--yes', '--force'];
    await expect(holdfast(0, 'cluster', 'recover', ...flags)).rejects.toThrow(
      'of the other non-voting nodes',
    );
  });
});
