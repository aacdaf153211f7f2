import { waitForStatus } from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { followFencing } from './follow-fencing.ts';

/** A machine boots for minutes. */
const BACK_MS = 900_000;

/** How the fencing of a node went. */
export interface FencingTrial {
  readonly node: string;
  readonly device: string | null;
  /** Until the device had proven that the machine was off or reset. */
  readonly fencedAfterMs: number;
  /** Until it was a member again. */
  readonly backAfterMs: number;
}

/**
 * Has a node reset, and waits until that is proven and the machine is back.
 * @throws HoldfastError FENCING_FAILED with the device's words; TIMEOUT when the machine does not come back
 */
export async function tryFencing(
  client: ControlClient,
  node: string,
  say: (line: string) => void,
): Promise<FencingTrial> {
  const beganMs = performance.now();
  const passed = (): number => Math.round(performance.now() - beganMs);
  const { nodes: before } = await client.status();
  const life = before.find(({ name }) => name === node)?.incarnation ?? 0;
  const { device } = await followFencing(client, { node, action: 'reboot' }, { say });
  const fencedAfterMs = passed();
  say(`${node} was reset after ${(fencedAfterMs / 1000).toFixed(1)} s; waiting until it is back`);
  await waitForStatus(
    client,
    // Until the log has the proof, the life that was ended is online still.
    ({ nodes }) =>
      nodes.some((each) => each.name === node && each.state === 'online' && each.incarnation > life),
    {
      timeoutMs: BACK_MS,
      operation: `the return of ${node}`,
      problem: () => 'it has not booted, or its daemon does not start with it: systemctl enable holdfastd',
    },
  );
  return { node, device, fencedAfterMs, backAfterMs: passed() };
}
