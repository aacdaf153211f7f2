import type { FenceAction, FenceDevice } from './fence-device.ts';

/** The leader's view of a node that can run fence agents. */
export interface FenceHost {
  readonly name: string;
  /** Whether the device's last start or monitor on this node succeeded; undefined if none has run. */
  readonly reaches: boolean | undefined;
  /** Whether location constraints ban the device from this node. */
  readonly banned: boolean;
}

/** A fencing action and the nodes available to run it. */
export interface HostQuery {
  readonly device: FenceDevice;
  readonly action: FenceAction;
  readonly target: string;
  /** The available nodes, in order of preference among those of equal rank. */
  readonly hosts: readonly FenceHost[];
}

/**
 * Returns the nodes that may run the agent, best first: those where the device's monitor succeeds, then untested ones,
 * then those where it failed. The target comes last, because it is unlikely to survive to report the result. If the
 * agent requires unfencing on the target, only the target is returned.
 */
export function rankHosts({ device, action, target, hosts }: HostQuery): string[] {
  const { traits } = device;
  if (action === 'on' && traits.onTarget) return hosts.some(({ name }) => name === target) ? [target] : [];
  const rank = ({ name, reaches }: FenceHost) =>
    name === target ? 3 : reaches === true ? 0 : reaches === undefined ? 1 : 2;
  return hosts
    .filter(({ banned }) => !banned)
    .sort((left, right) => rank(left) - rank(right))
    .map(({ name }) => name);
}
