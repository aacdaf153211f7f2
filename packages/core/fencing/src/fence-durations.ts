import { FENCE_SBD } from '@holdfast/model';
import { levelSteps, settingsOf } from './device-actions.ts';
import { variantsOf } from './device-rules.ts';
import { type FenceDevice, isMeantFor, targetCheckMs } from './fence-device.ts';
import type { DeviceLevel } from './fence-topology.ts';
import { readDelayByTarget } from './pcmk-parameters.ts';

/** A device may carry out an accepted order after its agent has timed out, and a failed run is repeated. */
const TIMEOUT_MARGIN = 1.5;

interface Setup {
  readonly devices: readonly FenceDevice[];
  readonly action: 'off' | 'reboot';
}

interface Tie {
  readonly waiting: string;
  readonly peer: string;
  /** The levels that fence the waiting node, and its last fencing. */
  readonly levels: readonly DeviceLevel[];
  readonly lastFencing: { readonly device: string; readonly tookMs?: number } | undefined;
  readonly priorityDelayMs: number;
  /** The longest difference between the times at which the nodes notice the partition. */
  readonly skewMs: number;
}

/** Returns the sum of the timeouts of all levels that fence a node. */
export function fenceTimeoutsMs({ action }: Setup, target: string, levels: readonly DeviceLevel[]): number {
  return levels
    .flatMap((level) => levelSteps(level, action))
    .reduce((sumMs, step) => {
      const runMs = (device: FenceDevice) =>
        settingsOf({ ...step, device }).timeoutMs + targetCheckMs(device, target);
      return sumMs + Math.max(...variantsOf(step.device).map(runMs));
    }, 0);
}

/**
 * Returns how long the peer may need to fence the waiting node. An earlier measurement says little, because a device is
 * faster for a host that is off, and a level may fail. Only SBD always takes the same time, its `msgwait`.
 */
export function tieTurnMs(
  setup: Setup,
  { waiting, peer, levels, lastFencing, priorityDelayMs, skewMs }: Tie,
): number {
  const [only, ...more] = levels.flat();
  const isFixed = more.length === 0 && only?.agent === FENCE_SBD && lastFencing?.device === only.id;
  const longestMs = (isFixed ? lastFencing.tookMs : undefined) ?? fenceTimeoutsMs(setup, waiting, levels);
  return Math.max(
    priorityDelayMs,
    headStartMs(setup.devices, peer),
    Math.ceil(longestMs * TIMEOUT_MARGIN) + 2 * skewMs,
  );
}

/**
 * Returns the longest `pcmk_delay_base` for fencing the target. Operators use that delay to mark the preferred node.
 * Reads only the configuration, which both nodes share, because their agent metadata may differ. `pcmk_delay_max` is
 * ignored: it is random and expresses no preference.
 */
export function headStartMs(devices: readonly FenceDevice[], target: string): number {
  const able = devices.filter((device) => isMeantFor(device, target));
  return Math.max(0, ...able.map(({ delayBase }) => readDelayByTarget(delayBase, target)));
}
