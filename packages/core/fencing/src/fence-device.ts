import {
  type Configuration,
  mergeTemplate,
  parseDurationMs,
  primitivesOf,
  ResolvedResources,
  type RuleTime,
} from '@holdfast/model';
import { hostAttributes } from './device-rules.ts';
import { type FenceAgentTraits, traitsByName, traitsWithUnfencing } from './fence-agent-traits.ts';
import { withFixedTarget, withoutForeignPorts } from './fixed-target.ts';
import { readHostList, readHostMap } from './pcmk-parameters.ts';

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
  /** Devices with a higher priority are tried first. */
  readonly priority: number;
  /** Set if parameters depend on rules: the device as each node runs it. See `deviceOn`. */
  readonly byHost?: ReadonlyMap<string, FenceDevice>;
}

/** Inputs needed to build devices, in addition to their own configuration. */
export interface DeviceContext {
  /** Returns the traits of an agent. Default: `traitsByName`. */
  readonly traitsOf?: (agent: string) => FenceAgentTraits;
  /** `fencing-timeout`, used for devices without their own timeout. Milliseconds, default 60,000. */
  readonly timeoutMs?: number;
  /** The names of the members, which need not have an entry in the configuration. */
  readonly members?: readonly string[];
  /** False if the cluster cannot record that a host must be switched on again. Default: true. */
  readonly maySplitReboot?: boolean;
  /** The time for date rules. Default: none applies. */
  readonly time?: RuleTime | undefined;
  /** True if a node may be too old for rules and for the timeouts of queries, on which the turns in a tie depend. */
  readonly mayBeOlder?: boolean;
}

const DEFAULT_TIMEOUT_MS = 60_000;
const TIE_MONITOR_TIMEOUT_MS = 20_000;
/** Agents whose `on` cannot undo `off`: it only clears a slot of SBD, and a transient guest is gone once it is off. */
const NEEDS_REBOOT = /^fence_(sbd|virt|xvm)$/;
/** Agent actions that succeed without stopping the target. */
const HARMLESS_ACTION = /^(on|status|monitor|list(-status)?|meta-?data|manpage|validate(-all)?)$/i;

/** Returns all enabled fence devices, in configuration order. */
export function fenceDevices(
  configuration: Configuration,
  {
    traitsOf = traitsByName,
    timeoutMs = DEFAULT_TIMEOUT_MS,
    members = [],
    maySplitReboot = true,
    time,
    mayBeOlder = false,
  }: DeviceContext = {},
): FenceDevice[] {
  const devices: FenceDevice[] = [];
  const resolved = ResolvedResources.of(configuration);
  const names = [...members, ...configuration.nodes.map(({ name }) => name)];
  const nodes = new Set(names.map((name) => name.toLowerCase()));
  const cluster = { nodes, levels: configuration.fencingTopology };
  const rule = { ...resolved.context.baseRule, ...time };
  for (const primitive of configuration.resources.flatMap(primitivesOf)) {
    const { id, class: agentClass, type } = mergeTemplate(primitive, resolved.context);
    if ((agentClass !== 'stonith' && agentClass !== 'fence') || !type) continue;
    if (/^stopped$/i.test(resolved.meta(id).get('target-role') ?? '')) continue;
    const deviceWith = (parameters: ReadonlyMap<string, string>): FenceDevice => {
      const traits =
        resolved.meta(id).get('provides') === 'unfencing'
          ? traitsWithUnfencing(type, traitsOf(type), parameters)
          : traitsOf(type);
      const parts = { agent: type, traits, parameters, timeoutMs, mayBeOlder };
      const device = { ...makeDevice(id, parts), splitsReboot: maySplitReboot && canSplitReboot(parts) };
      return withFixedTarget(withoutForeignPorts(device, nodes), cluster);
    };
    const variants = new Map<string, FenceDevice>();
    const onHost = (host: string): [string, FenceDevice] => {
      const nodeAttributes = hostAttributes(configuration, host, rule);
      const parameters = resolved.params(id, { ...rule, nodeAttributes });
      const key = JSON.stringify([...parameters]);
      const variant = variants.get(key) ?? deviceWith(parameters);
      variants.set(key, variant);
      return [host, variant];
    };
    const hasRules = !mayBeOlder && members.length > 0 && resolved.possibleParams(id).length > 1;
    devices.push({
      ...deviceWith(resolved.params(id)),
      ...(hasRules && { byHost: new Map([...members].sort().map(onHost)) }),
    });
  }
  return devices;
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

/** Returns the device's name for the target. */
export function targetName(device: FenceDevice, target: string): string {
  return device.hostMap.get(target.toLowerCase()) ?? target;
}

/** Returns true if `off` and `on` do what the device's `reboot` does, and no setting asks for that action itself. */
function canSplitReboot({ agent, traits, parameters }: DeviceParts): boolean {
  const method =
    parameters.get('method') ?? traits.parameters?.find(({ name }) => name === 'method')?.default;
  return (
    traits.effect === 'power' &&
    traits.switchesOff === true &&
    traits.switchesOn &&
    !NEEDS_REBOOT.test(agent) &&
    method?.toLowerCase() !== 'cycle' &&
    !['reboot', 'off', 'on'].some((action) => parameters.has(`pcmk_${action}_action`))
  );
}

function makeDevice(
  id: string,
  { agent, traits, parameters, timeoutMs, mayBeOlder }: DeviceParts,
): Omit<FenceDevice, 'splitsReboot'> {
  const hostList = readHostList(parameters.get('pcmk_host_list')).map((name) => name.toLowerCase());
  const hostMap = readHostMap(parameters.get('pcmk_host_map'));
  const own = [...parameters].filter(([name]) => !name.startsWith('pcmk_'));
  const targetArgument = parameters.get('pcmk_host_argument');
  const delayBase = parameters.get('pcmk_delay_base');
  const isHarmless = ['off', 'reboot'].some((action) =>
    HARMLESS_ACTION.test(parameters.get(`pcmk_${action}_action`) ?? ''),
  );
  const reboot = readAction('reboot', parameters, timeoutMs);
  return {
    id,
    agent,
    parameters: Object.fromEntries(own),
    hostList,
    hostMap,
    hostCheck: readHostCheck(parameters.get('pcmk_host_check'), hostList.length + hostMap.size > 0),
    ...(targetArgument === undefined ? {} : { targetArgument }),
    ...(delayBase === undefined ? {} : { delayBase }),
    delayMaxMs: parseDurationMs(parameters.get('pcmk_delay_max') ?? '') ?? 0,
    actionLimit: readInteger(parameters.get('pcmk_action_limit'), 1),
    actions: {
      off: readAction('off', parameters, timeoutMs),
      reboot,
      // Switching a host on is the second half of a reboot.
      on: readAction('on', parameters, traits.switchesOn ? reboot.timeoutMs : timeoutMs),
    },
    monitor: readAction('monitor', parameters, timeoutMs),
    tieMonitorTimeoutMs: readAction('monitor', parameters, TIE_MONITOR_TIMEOUT_MS).timeoutMs,
    questions: {
      list: readQuery('list', parameters, mayBeOlder),
      status: readQuery('status', parameters, mayBeOlder),
    },
    traits: isHarmless ? { ...traits, effect: 'nothing' } : traits,
    priority: readInteger(parameters.get('priority'), 0),
  };
}

function readHostCheck(text: string | undefined, hasList: boolean): FenceDevice['hostCheck'] {
  if (text === 'static-list' || text === 'dynamic-list' || text === 'status' || text === 'none') return text;
  return hasList ? 'static-list' : 'dynamic-list';
}

interface DeviceParts {
  readonly agent: string;
  readonly traits: FenceAgentTraits;
  readonly parameters: ReadonlyMap<string, string>;
  readonly timeoutMs: number;
  readonly mayBeOlder: boolean;
}

/** Reads a query's settings. One attempt is the default, because the action that it precedes is retried with it. */
function readQuery(
  query: 'list' | 'status',
  parameters: ReadonlyMap<string, string>,
  mayBeOlder: boolean,
): DeviceQuery {
  const timeoutMs = parseDurationMs(parameters.get(`pcmk_${query}_timeout`) ?? '') ?? 0;
  return {
    agentAction: parameters.get(`pcmk_${query}_action`) ?? query,
    attempts: Math.max(1, readInteger(parameters.get(`pcmk_${query}_retries`), 1)),
    ...(timeoutMs > 0 && !mayBeOlder && { timeoutMs }),
  };
}

/** Reads an action's settings. The timeout is the action's, else the device's, else the cluster's. */
function readAction(
  action: FenceAction | 'monitor',
  parameters: ReadonlyMap<string, string>,
  clusterMs: number,
): DeviceAction {
  const times = [`pcmk_${action}_timeout`, 'fencing-timeout', 'stonith-timeout'];
  const given = times
    .map((name) => parseDurationMs(parameters.get(name) ?? ''))
    .find((ms) => ms !== undefined && ms > 0);
  return {
    agentAction: parameters.get(`pcmk_${action}_action`) ?? action,
    timeoutMs: given ?? clusterMs,
    attempts: Math.max(1, readInteger(parameters.get(`pcmk_${action}_retries`), 2)),
  };
}

function readInteger(text: string | undefined, fallback: number): number {
  const value = Number(text ?? Number.NaN);
  return Number.isInteger(value) ? value : fallback;
}
