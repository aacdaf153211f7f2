import type { FenceAgentTraits } from './fence-agent-traits.ts';

export type FenceAction = 'off' | 'reboot' | 'on';

/** How a device executes one action. */
export interface DeviceAction {
  /** The action name passed to the agent (`pcmk_reboot_action` may map reboot to off). */
  readonly agentAction: string;
  readonly timeoutMs: number;
  /** Total number of attempts, at least 1 (`pcmk_reboot_retries`). */
  readonly attempts: number;
}

/** How a device answers `list` or `status`. A query without its own timeout shares that of the action. */
export type DeviceQuery = Omit<DeviceAction, 'timeoutMs'> & { readonly timeoutMs?: number };

/** A fence device: a `stonith` resource. All parameters except `pcmk_*` are passed to the agent. */
export interface FenceDevice {
  readonly id: string;
  readonly agent: string;
  readonly parameters: Readonly<Record<string, string>>;
  /** Target names in lower case. If this and `hostMap` are empty, the device is tried for any target. */
  readonly hostList: readonly string[];
  /** Map from lower-case node names to the device's names for them. */
  readonly hostMap: ReadonlyMap<string, string>;
  readonly hostCheck: 'static-list' | 'dynamic-list' | 'status' | 'none';
  /** Name of the agent's target argument, or `none` if it takes none. Default: from the agent's metadata. */
  readonly targetArgument?: string;
  /** Set if the device always acts on the same machine: that node's name in lower case, or null if it is unknown. */
  readonly fixedTarget?: string | null;
  readonly delayBase?: string;
  readonly delayMaxMs: number;
  /** Maximum number of concurrent actions; -1 for no limit (`pcmk_action_limit`, default 1). */
  readonly actionLimit: number;
  readonly actions: Readonly<Record<FenceAction, DeviceAction>>;
  /** Whether a reboot is carried out as `off` and then `on`, although the agent has a `reboot` action. */
  readonly splitsReboot: boolean;
  /** The `monitor` action, which checks that the device responds and affects no node. */
  readonly monitor: DeviceAction;
  /** The timeout of `monitor` in a tie. Its default is shorter, because the next attempt to fence waits for it. */
  readonly tieMonitorTimeoutMs: number;
  readonly questions: Readonly<Record<'list' | 'status', DeviceQuery>>;
  readonly traits: FenceAgentTraits;
  /** Set if the agent is unknown, and the device does not declare with `provides` what it cuts off. */
  readonly isUndeclared?: true;
  /** Devices with a higher priority are tried first. */
  readonly priority: number;
  /** Set if parameters depend on rules: the device as each node runs it. See `deviceOn`. */
  readonly byHost?: ReadonlyMap<string, FenceDevice>;
}

/** Returns whether the device's configuration allows it to fence the target. */
export function canFence(device: FenceDevice, target: string): boolean {
  return isMeantFor(device, target) && canConfirm(device, target);
}

/** Returns whether the device's host list admits the target. Unlike `canFence`, this depends on no agent metadata. */
export function isMeantFor(device: FenceDevice, target: string): boolean {
  return device.hostCheck !== 'static-list' || isNamed(device, target);
}

/** Returns false if the device's success would say nothing about the target, even in one of its fencing levels. */
export function canConfirm(device: FenceDevice, target: string): boolean {
  if (device.traits.lists === false && targetCheck(device, target) === 'list') return false;
  return device.fixedTarget === undefined || device.fixedTarget === target.toLowerCase();
}

function isNamed({ hostMap, hostList }: FenceDevice, target: string): boolean {
  const name = target.toLowerCase();
  return hostMap.has(name) || hostList.includes(name);
}

/**
 * Returns the query (`list` or `status`) that verifies, before fencing, that the device controls this target. Returns
 * undefined if the host list or host map names the target, or with `pcmk_host_check=none`. The check is needed because
 * some agents (fence_ipmilan) accept any target but always act on the one host they are configured for, so their
 * success would confirm the wrong node as fenced.
 */
export function targetCheck(device: FenceDevice, target: string): 'list' | 'status' | undefined {
  if (device.hostCheck === 'none' || isNamed(device, target)) return undefined;
  return device.hostCheck === 'status' ? 'status' : 'list';
}

/** Returns the time that the query of `targetCheck` adds to the timeout of an action. Milliseconds. */
export function targetCheckMs(device: FenceDevice, target: string): number {
  const check = targetCheck(device, target);
  return (check && device.questions[check].timeoutMs) ?? 0;
}

export function targetName(device: FenceDevice, target: string): string {
  return device.hostMap.get(target.toLowerCase()) ?? target;
}
