import type { OwnRecords } from '@holdfast/cluster-state';
import { type DeviceLevel, deviceOn, type FenceDevice } from '@holdfast/fencing';
import { type FenceBans, ownFenceBans } from '@holdfast/planning';
import { NEVER } from '@holdfast/ports';
import { type NodeContext, readOnly } from '../node-context.ts';
import { detectionSkewMs } from './tie-precedence.ts';

/** Usual duration of a fencing that has never been measured, capped by the device timeout. Milliseconds. */
const ASSUMED_FENCING_MS = 20_000;

/** The fence devices as a node without a leader can use them: it must run every agent itself. */
export class TieDevices {
  readonly #context: NodeContext;
  readonly #operations: OwnRecords;
  /** The nodes from which each device is banned. Cached until the next entry, which a tie cannot commit. */
  #bans: { readonly index: number; readonly value: FenceBans } | undefined;

  constructor(context: NodeContext, operations: OwnRecords) {
    this.#context = context;
    this.#operations = operations;
  }

  powerDevicesOf(target: string): FenceDevice[] {
    return this.levelsOf(target).flat().filter(isPowerDevice);
  }

  levelsOf(target: string): DeviceLevel[] {
    const { fenceSetup } = this.#context;
    return fenceSetup.levelsOf(target, fenceSetup.action);
  }

  /** Returns the levels that this node can run against the target, reduced to their power fence devices. */
  queriedLevels(target: string): DeviceLevel[] {
    return this.levelsOf(target)
      .filter((level) => level.every((device) => this.mayRun(device)))
      .map((level) => level.filter(isPowerDevice));
  }

  mayRun(device: FenceDevice): boolean {
    const { boundaries, replica, options } = this.#context;
    if (this.#bans?.index !== replica.appliedIndex) {
      const compute = () => ownFenceBans(readOnly(this.#context), this.#operations);
      const value = boundaries.attempt('the bans of fence devices', compute) ?? {};
      this.#bans = { index: replica.appliedIndex, value };
    }
    return (
      deviceOn(device, options.name) !== undefined && !this.#bans.value[device.id]?.includes(options.name)
    );
  }

  /** Returns when a device that has received the running agent's order will have carried it out. */
  usualEndMs(target: string): number {
    const { replica, fenceRuns } = this.#context;
    const { startedMs = 0, untilMs = 0 } = fenceRuns.runningAgainst(target) ?? {};
    const tookMs = replica.state.confirmations.get(target)?.tookMs;
    const usualMs = tookMs || Math.min(ASSUMED_FENCING_MS, untilMs - startedMs);
    return untilMs === 0 ? NEVER : startedMs + Math.ceil(1.25 * usualMs) + detectionSkewMs(this.#context);
  }
}

function isPowerDevice({ traits }: FenceDevice): boolean {
  return traits.effect === 'power';
}
