import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from '../harness/paths.ts';
import {
  bootedGuests,
  type Guest,
  progress,
  putFile,
  run,
  snapshot,
  tryRun,
  waitFor,
} from '../harness/qemu/lab.ts';

/** The guests that form the cluster. node3 is left for clients, servers or a witness. */
export const NODES = ['node1', 'node2'] as const;
export type Node = (typeof NODES)[number];

/** An emulated CPU stalls for seconds. With a timeout of 4 s, nodes lose their lease while a configuration loads. */
const DETECTION_MS = 8000;

/** `cluster init` waits only 20 s for the node. After that the cluster exists, but lacks its resource defaults. */
const CREATE_CLUSTER = `if ! holdfast cluster init --name shop --machines 0 --timeout 120; then
  holdfast status --wait node1=online --within 120 --timeout 120
  holdfast configure rsc_defaults resource-stickiness=1 start-retry-interval=10s monitor-retries=1
fi`;

const FENCE_DEVICES = NODES.map(
  (node) => `primitive power-${node} stonith:fence_lab meta provides=power params pcmk_host_list=${node}`,
);

export function peerOf(node: Node): Node {
  return node === 'node1' ? 'node2' : 'node1';
}

/** Runs a script on both nodes at once, and returns their outputs. @throws Error if it fails on either */
export function runOnNodes(script: string): Promise<string[]> {
  return Promise.all(NODES.map((node) => run(node, script)));
}

/** Provides a cluster of node1 and node2 without fence devices. The daemons start at boot and may use the watchdog. */
export function unfencedCluster(): Promise<void> {
  return snapshot('unfenced', async () => {
    await bootedGuests();
    await formCluster();
  });
}

/** Forms a cluster of node1 and node2, which must have booted. */
export async function formCluster(): Promise<void> {
  await Promise.all(NODES.map(startDaemon));
  await run('node1', CREATE_CLUSTER);
  await joinCluster('node2');
}

/** Provides the cluster of `unfencedCluster` with a `fence_lab` device for each node. */
export function fencedCluster(): Promise<void> {
  return snapshot('fenced', async () => {
    await unfencedCluster();
    await addFenceDevices();
  });
}

/** Adds a `fence_lab` device for each node, and waits until they run. */
export async function addFenceDevices(): Promise<void> {
  await loadConfiguration(FENCE_DEVICES.join('\n'));
  // A restored guest translates all its code again. If it also starts its first agent, it can miss heartbeats.
  for (const node of NODES)
    await run('node1', `holdfast status --wait power-${node}=running --within 120 --timeout 120`);
}

/** Enables and starts the daemon. `cluster init` would start it too, but does not wait long enough for a guest. */
export async function startDaemon(guest: Guest): Promise<void> {
  const settings = {
    name: guest,
    links: [`10.77.0.${guest.at(-1)}:7420`],
    watchdog: '/dev/watchdog',
    detectionTimeoutMs: DETECTION_MS,
    heartbeatIntervalMs: 1000,
  };
  await putFile(guest, '/etc/holdfast/holdfast.json', JSON.stringify(settings));
  await run(
    guest,
    'systemctl --quiet enable --now holdfastd; until [ -S /run/holdfast/holdfast.sock ]; do sleep 1; done',
  );
  progress(`the daemon of ${guest} has started`);
}

/** Joins a guest whose daemon runs. @param tokenFlags flags of `holdfast cluster token`, such as `--witness` */
export async function joinCluster(guest: Guest, tokenFlags = ''): Promise<void> {
  const printed = await run('node1', `holdfast cluster token --timeout 120 ${tokenFlags}`);
  const command = `echo '${/hf1\.\S+/.exec(printed)?.[0]}' | holdfast cluster join --timeout 120`;
  // A join that times out may have succeeded, and one that succeeds may leave the node offline, so the status decides.
  await run(
    guest,
    `${command} || ${command} || true\nholdfast status --wait ${guest}=online --within 120 --timeout 120`,
  );
  progress(`${guest} has joined`);
}

/** Adds a configuration in crm syntax to the cluster. */
export async function loadConfiguration(text: string, guest: Guest = 'node1'): Promise<void> {
  await putFile(guest, '/root/load.crm', `${text}\n`);
  const command = 'holdfast configure load /root/load.crm --timeout 120';
  // The daemon gives up on a request after 20 s, whatever the timeout. Loading a file twice changes nothing.
  await run(guest, `${command} || ${command}`);
  progress('the configuration is loaded');
}

/**
 * Returns an example as `holdfast example` prints it for the two nodes, without its fence devices. Only the intervals
 * and timeouts of operations are changed, because an agent that starts Node.js takes seconds on an emulated CPU.
 */
export function exampleConfiguration(name: string, values: Readonly<Record<string, string>>): string {
  const settings = Object.entries({ ...values, power: 'none' }).flatMap(([key, value]) => [
    '--set',
    `${key}=${value}`,
  ]);
  const holdfast = join(ROOT, 'packages/cli/dist/bundle/holdfast');
  const text = execFileSync(holdfast, ['example', name, '--for', NODES.join(), ...settings], {
    encoding: 'utf8',
  });
  return text
    .replace(/(?<=\sinterval=)(\d+)s/g, (_, seconds) => `${Number(seconds) * 6}s`)
    .replace(/(?<=\stimeout=)\w+/g, '300s');
}

/** Returns the output of `crm_mon -1`, or '' if it fails. The daemon serves it, so polling starts no Node.js. */
async function crmMon(guest: Guest): Promise<string> {
  const { code, output } = await tryRun(guest, 'crm_mon -1', 60);
  return code === 0 ? output : '';
}

/** Waits until the output of `crm_mon -1` matches, and returns the match. */
function waitForStatus(guest: Guest, pattern: RegExp, timeoutSeconds?: number): Promise<RegExpExecArray> {
  return waitFor(`${guest} shows ${pattern}`, async () => pattern.exec(await crmMon(guest)), timeoutSeconds);
}

/** Waits until a guest reports a primitive as started, optionally on a given node, and returns its node. */
export async function waitForStart(guest: Guest, resource: string, node = 'node\\d'): Promise<Node> {
  const [, found] = await waitForStatus(guest, new RegExp(`\\* ${resource}\\s.*Started (${node})$`, 'm'));
  return found as Node;
}
