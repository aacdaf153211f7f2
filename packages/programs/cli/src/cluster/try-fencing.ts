import { waitForStatus } from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { followFencing } from './follow-fencing.ts';

/** Timeout for a fenced node to rejoin. Booting can take minutes. */
const REJOIN_TIMEOUT_MS = 900_000;
const LINKS_TIMEOUT_MS = 15_000;

export interface FencingTestResult {
  readonly node: string;
  readonly device: string | null;
  /** Time until the device confirmed that the node was off or reset. */
  readonly fencedAfterMs: number;
  /** Time until the node was online again. */
  readonly backAfterMs: number;
}

/**
 * Reboots a node through fencing, and waits until the fencing is confirmed and the node has rejoined.
 * @throws HoldfastError FENCING_FAILED with the device's error; TIMEOUT if the node does not rejoin
 */
export async function testFencing(
  client: ControlClient,
  node: string,
  log: (line: string) => void,
): Promise<FencingTestResult> {
  const startMs = performance.now();
  const elapsedMs = (): number => Math.round(performance.now() - startMs);
  const { nodes: before } = await client.status();
  const oldIncarnation = before.find(({ name }) => name === node)?.incarnation ?? 0;
  const oldBoot = await bootOf(client, node);
  const { device } = await followFencing(client, { node, action: 'reboot' }, { log });
  const fencedAfterMs = elapsedMs();
  log(`${node} was reset after ${(fencedAfterMs / 1000).toFixed(1)} s; waiting for it to rejoin`);
  await waitForStatus(
    client,
    // Require a new incarnation, because the fenced one appears online until the confirmation is committed.
    ({ nodes }) =>
      nodes.some(
        (each) => each.name === node && each.state === 'online' && each.incarnation > oldIncarnation,
      ),
    {
      timeoutMs: REJOIN_TIMEOUT_MS,
      operation: `waiting for ${node} to rejoin`,
      problem: () =>
        'the node has not booted, or its daemon is not enabled at boot: systemctl enable holdfastd',
    },
  );
  const backAfterMs = elapsedMs();
  await waitForLinks(client, node);
  // Nothing else reports on a watchdog. Without a reset, the daemon exits as fenced, restarts and rejoins too.
  if (device === 'watchdog' && oldBoot && oldBoot === (await bootOf(client, node))) {
    const problem =
      'its watchdog has not reset it; an emulated watchdog needs the action reset in the hypervisor';
    throw new HoldfastError('FENCING_FAILED', { node, problem });
  }
  return { node, device, fencedAfterMs, backAfterMs };
}

async function bootOf(client: ControlClient, name: string): Promise<string | undefined> {
  return (await client.machines([])).machines.find(({ node }) => node === name)?.bootId;
}

/** A node is online before its links count as healthy. A link that stays down is left to the link check. */
async function waitForLinks(client: ControlClient, node: string): Promise<void> {
  await waitForStatus(
    client,
    ({ nodes }) => nodes.some(({ name, links }) => name === node && links.every(({ up }) => up)),
    {
      timeoutMs: LINKS_TIMEOUT_MS,
      operation: `waiting for the links of ${node}`,
      problem: () => 'a link is down',
    },
  ).catch((error: unknown) => {
    if (!(error instanceof HoldfastError) || error.code !== 'TIMEOUT') throw error;
  });
}
