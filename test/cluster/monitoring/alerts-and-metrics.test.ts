// @module-tag soak

import { execFile, spawnSync } from 'node:child_process';
import { chmodSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { clientOf, killNode } from '../../../packages/programs/lab/src/dev-faults.ts';
import { freePort } from '../../../packages/programs/lab/src/free-address.ts';
import { OWN_PORT } from '../../harness/loopback/loopback-addresses.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { HOLDFAST, ROOT } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';

/** Pacemaker's unmodified sample alert agent. */
const SAMPLE = '/usr/share/pacemaker/alerts/alert_file.sh.sample';

interface Posted {
  readonly text: string;
  readonly events: readonly { readonly id: string; readonly kind: string; readonly text: string }[];
}

describe('alerts and metrics when a node is killed', () => {
  let cluster: LoopbackCluster;
  let receiver: Server | undefined;
  let port = 0;
  let metricsPort = 0;
  const posted: Posted[] = [];
  const log = () => join(cluster.directory, 'events');

  const holdfast = async (member: number, ...args: readonly string[]) => {
    const env = { ...process.env, HOLDFAST_SOCKET: cluster.record.members[member]?.socket };
    const file = HOLDFAST;
    try {
      return { code: 0, ...(await promisify(execFile)(file, [...args], { env })) };
    } catch (error) {
      return error as { code: number; stdout: string; stderr: string };
    }
  };

  /** Waits until every node is online, the service is started and the cluster is idle. */
  const settled = () =>
    until('the cluster to settle', 60_000, async () => {
      const status = await clientOf(cluster.record.members[0]!).status();
      const isOnline = status.nodes.every(({ state }) => state === 'online');
      const runs = status.resources.some(({ id, role }) => id === 'web' && role === 'Started');
      return isOnline && runs && status.transition?.state === 'idle' && status;
    });

  /** Starts a local webhook receiver. */
  const startReceiver = () =>
    new Promise<void>((resolve) => {
      receiver = createServer(async (request, response) => {
        posted.push((await json(request)) as Posted);
        response.end('ok');
      }).listen(port, '127.0.0.1', resolve);
    });

  beforeAll(async () => {
    port = await freePort(OWN_PORT + 10);
    metricsPort = await freePort(OWN_PORT + 15);
    const example = join(ROOT, 'examples/first-cluster');
    const settings = { metrics: `127.0.0.1:${metricsPort}` };
    cluster = await startLoopbackCluster({ example, settings });
    const stuck = join(cluster.directory, 'stuck');
    writeFileSync(stuck, '#!/bin/sh\nsleep 1000\n');
    chmodSync(stuck, 0o755);
    const statements = [
      `alert hook webhook meta send=events to http://127.0.0.1:${port}/secret`,
      `alert stuck ${stuck} meta timeout=2s to nobody`,
      ...(existsSync(SAMPLE) ? [`alert file ${SAMPLE} select nodes fencing to ${log()}`] : []),
    ];
    const file = join(cluster.directory, 'alerts.crm');
    writeFileSync(file, statements.join('\n'));
    expect(await holdfast(0, 'configure', 'load', 'update', file)).toMatchObject({ code: 0 });
  });

  afterAll(async () => {
    receiver?.closeAllConnections();
    receiver?.close();
    await cluster?.close();
  });

  test('alert test reports delivery for each recipient and shows no secrets', async () => {
    const { code, stdout } = await holdfast(1, 'alert', 'test');
    expect(code).toBe(1);
    expect(stdout).toMatch(
      new RegExp(`^hook to 127\\.0\\.0\\.1:${port}/\\.\\.\\.: delivery FAILED: .*ECONNREFUSED`, 'm'),
    );
    expect(stdout).toContain('stuck to nobody: delivery FAILED: timed out after 2 s');
    expect(stdout).not.toContain('secret');
    if (existsSync(SAMPLE)) expect(stdout).toMatch(/^file to .*: delivered in \d+ ms$/m);
  });

  test('a node loss is reported once, even to a receiver that was down, and does not delay recovery', async ({
    skip,
  }) => {
    const status = await settled();
    const home = status.resources.find(({ id }) => id === 'web')!.nodes[0]!;
    const others = cluster.record.members.flatMap(({ name }, index) => (name === home ? [] : [index]));
    killNode(cluster.record, home);
    await until('the service elsewhere', 60_000, async () => {
      const now = await clientOf(cluster.record.members[others[0]!]!).status();
      const web = now.resources.find(({ id }) => id === 'web');
      return web?.role === 'Started' && web.nodes[0] !== home;
    });
    await startReceiver();
    const reported = () => posted.flatMap(({ events }) => events);
    const ofKind = (wanted: string) => reported().filter(({ kind }) => kind === wanted);
    const lost = () => reported().filter(({ text }) => text === `Node ${home} is now lost`);
    // After three failed deliveries an event is retried a minute later.
    await until(
      'the webhook',
      90_000,
      () => lost().length > 0 && ofKind('fencing').length > 0 && ofKind('resource').length > 0,
    );
    expect(lost()).toHaveLength(1);
    expect(new Set(reported().map(({ id }) => id)).size).toBe(reported().length);
    skip(!existsSync(SAMPLE), `${SAMPLE} is missing`);
    const written = (text: RegExp) => readFileSync(log(), 'utf8').match(text) ?? [];
    const wanted = [
      new RegExp(`Node '${home}' is now 'lost'$`, 'gm'),
      /^\d\d:\d\d:\d\d\.\d{6}: Fencing Operation/gm,
    ];
    await until('both in the file', 30_000, () => wanted.every((text) => written(text).length > 0));
    for (const text of wanted) expect(written(text)).toHaveLength(1);
  });

  test('a node warns about an undeliverable alert without showing its secrets', async () => {
    const about = /^Alert stuck to nobody cannot be delivered and is being retried: timed out after 2 s\.$/;
    const last = clientOf(cluster.record.members[2]!);
    await until('the warning', 40_000, async () =>
      (await last.status()).warnings.some((each) => about.test(each)),
    );
  });

  test('every node exports metrics for the whole cluster, and promtool accepts them', async () => {
    // The killed node may still be rejoining and starting its resources.
    const texts = await until('the same numbers of all', 60_000, async () => {
      const all = await Promise.all(
        [0, 1, 2].map(async (index) => (await holdfast(index, 'metrics')).stdout),
      );
      const active = all.map((text) =>
        text.match(/^ha_cluster_pacemaker_resources\{.*"active".* 1$/gm)?.sort(),
      );
      expect(active[0]?.length).toBeGreaterThan(3);
      expect(active[1]).toEqual(active[0]);
      expect(active[2]).toEqual(active[0]);
      return all;
    });
    const downtimes = texts.map(
      (text) => /^holdfast_resource_down_seconds_total\{resource="web"\} (.*)$/m.exec(text)?.[1],
    );
    expect(Math.max(...downtimes.map(Number))).toBeGreaterThan(1);
    await until('the end of the failover', 20_000, async () => {
      const reported = await Promise.all(
        [0, 1, 2].map(async (index) => (await holdfast(index, 'metrics')).stdout),
      );
      return /holdfast_failover_duration_seconds_count\{phase="start"\} [1-9]/.test(reported.join(''));
    });
    const scraped = await fetch(`http://127.0.0.1:${metricsPort}/metrics`);
    expect(await scraped.text()).toContain('ha_cluster_corosync_quorate 1\n');
    const checked = spawnSync('promtool', ['check', 'metrics'], { input: texts[0], encoding: 'utf8' });
    if (checked.error) return console.log('promtool is not installed: its check is skipped');
    // Exit code 3 means valid metrics with naming complaints. Those names come from ha_cluster_exporter.
    expect([0, 3], checked.stderr).toContain(checked.status);
    const complaints = checked.stderr
      .split('\n')
      .filter((line) => line !== '' && !line.startsWith('ha_cluster_'));
    expect(complaints).toEqual([]);
  });

  test('a new leader delivers the pending alerts of a killed leader with the same ids', async () => {
    const [hang, reported] = ['hang', 'told'].map((name) => join(cluster.directory, name)) as [
      string,
      string,
    ];
    const agent = join(cluster.directory, 'agent');
    const script = `echo "$HOLDFAST_NODE $HOLDFAST_alert_id $CRM_alert_node" >> ${reported}; [ ! -e ${hang} ] || sleep 1000`;
    writeFileSync(agent, `#!/bin/sh\n${script}\n`);
    chmodSync(agent, 0o755);
    writeFileSync(hang, '');
    writeFileSync(reported, '');
    expect(await holdfast(0, 'configure', 'alert', 'own', agent, 'select', 'nodes')).toMatchObject({
      code: 0,
    });
    const { leader, nodes: before } = await settled();
    const incarnations = new Map(before.map(({ name, incarnation }) => [name, incarnation]));
    const victim = cluster.record.members.find(({ name }) => name !== leader)!.name;
    const lines = () =>
      readFileSync(reported, 'utf8')
        .trim()
        .split('\n')
        .map((line) => line.split(' '));
    const isBack = async (name: string, from: number) => {
      const { nodes } = await clientOf(cluster.record.members[from]!).status();
      return nodes.some(
        (node) => node.name === name && node.state === 'online' && node.incarnation > incarnations.get(name)!,
      );
    };
    killNode(cluster.record, victim);
    await until('the first attempt', 60_000, () => lines().some((line) => line[2] === victim));
    const [sender, id] = lines().find((line) => line[2] === victim)!;
    expect(sender).toBe(leader);
    const other = cluster.record.members.findIndex(({ name }) => name !== leader && name !== victim);
    await until('its return', 60_000, () => isBack(victim, other));
    rmSync(hang);
    killNode(cluster.record, leader!);
    await until('the second', 60_000, () => lines().some((line) => line[1] === id && line[0] !== leader));
    await until('the return of the leader', 60_000, () => isBack(leader!, other));
  });
});
