import {
  type AttributeBlock,
  type BlockById,
  type Configuration,
  metaValues,
  parseDurationMs,
  plainBlocks,
  primitivesOf,
  resourceBlocks,
} from '@holdfast/model';
import { type FenceAgentTraits, traitsByName } from './fence-agent-traits.ts';
import { readHostList, readHostMap } from './host-argument.ts';

/** Action that a cluster asks of a device. */
export type FenceAction = 'off' | 'reboot' | 'on';

/** Way in which a device carries out one action. */
export interface DeviceAction {
  /** Name the agent knows (`pcmk_reboot_action` may turn reboot into off). */
  readonly agentAction: string;
  readonly timeoutMs: number;
  /** Attempts in all, at least 1 (`pcmk_reboot_retries`). */
  readonly attempts: number;
}

/** A fence device: a resource of class `stonith`. Parameters that begin with `pcmk_` are ours, the rest the agent's. */
export interface FenceDevice {
  readonly id: string;
  readonly agent: string;
  readonly parameters: Readonly<Record<string, string>>;
  /** Targets by name, in small letters. Empty together with an empty map: the device is asked for any target. */
  readonly hostList: readonly string[];
  /** From names in small letters to what the device calls them. */
  readonly hostMap: ReadonlyMap<string, string>;
  readonly hostCheck: 'static-list' | 'dynamic-list' | 'status' | 'none';
  /** Name of the agent's target argument; `none`: it takes no target. Absent: as its metadata says. */
  readonly targetArgument?: string;
  readonly delayBase?: string;
  readonly delayMaxMs: number;
  /** Actions at once; -1 for no limit (`pcmk_action_limit`, default 1). */
  readonly actionLimit: number;
  readonly actions: Readonly<Record<FenceAction, DeviceAction>>;
  /** Question whether the device answers; it does nothing to anybody. */
  readonly monitor: DeviceAction;
  /** Names that the agent has for `list` and `status`, by `pcmk_list_action` and `pcmk_status_action`. */
  readonly questions: Readonly<Record<'list' | 'status', string>>;
  readonly traits: FenceAgentTraits;
  /** Higher is tried first. */
  readonly priority: number;
}

/** Facts that devices are made of beside their own configuration. */
export interface DeviceSurroundings {
  /** Traits of an agent. Default: what its name tells. */
  readonly traitsOf?: (agent: string) => FenceAgentTraits;
  /** `fencing-timeout`, for devices that give no time of their own. Milliseconds, default 60,000. */
  readonly timeoutMs?: number;
}

const DEFAULT_TIMEOUT_MS = 60_000;

/** All fence devices of a configuration that are not disabled, in configuration order. */
export function fenceDevices(
  configuration: Configuration,
  { traitsOf = traitsByName, timeoutMs = DEFAULT_TIMEOUT_MS }: DeviceSurroundings = {},
): FenceDevice[] {
  const devices: FenceDevice[] = [];
  const blockById = resourceBlocks(configuration);
  for (const primitive of configuration.resources.flatMap(primitivesOf)) {
    const template = configuration.templates.find(({ id }) => id === primitive.template);
    const agentClass = primitive.class ?? template?.class;
    const type = primitive.type ?? template?.type;
    if ((agentClass !== 'stonith' && agentClass !== 'fence') || !type) continue;
    // A device is also disabled through its clone or group.
    if (/^stopped$/i.test(metaValues(configuration)(primitive.id, 'target-role') ?? '')) continue;
    const parameters = plainPairs([primitive.params, template?.params ?? []], blockById);
    devices.push(makeDevice(primitive.id, { agent: type, traits: traitsOf(type), parameters, timeoutMs }));
  }
  return devices;
}

/** True if the device can act on this target as far as its own configuration says. */
export function canFence(device: FenceDevice, target: string): boolean {
  return device.hostCheck !== 'static-list' || isNamed(device, target);
}

function isNamed({ hostMap, hostList }: FenceDevice, target: string): boolean {
  const name = target.toLowerCase();
  return hostMap.has(name) || hostList.includes(name);
}

/**
 * Way to find out that the device acts on this target and on nothing else, before it acts: by the targets that its
 * agent lists, or by the state that it tells of this one. Undefined: the configuration vouches for it, by a host list
 * or map that names the target, or by `pcmk_host_check=none`. Some agents take any target and act on their own machine
 * all the same (fence_ipmilan): their success would prove the end of the wrong one.
 */
export function targetCheck(device: FenceDevice, target: string): 'list' | 'status' | undefined {
  if (device.hostCheck === 'none' || isNamed(device, target)) return undefined;
  return device.hostCheck === 'status' ? 'status' : 'list';
}

/** Name that the device has for the target. */
export function targetName(device: FenceDevice, target: string): string {
  return device.hostMap.get(target.toLowerCase()) ?? target;
}

function makeDevice(id: string, { agent, traits, parameters, timeoutMs }: DeviceParts): FenceDevice {
  const hostList = readHostList(parameters.get('pcmk_host_list')).map((name) => name.toLowerCase());
  const hostMap = readHostMap(parameters.get('pcmk_host_map'));
  const own = [...parameters].filter(([name]) => !name.startsWith('pcmk_'));
  const targetArgument = parameters.get('pcmk_host_argument');
  const delayBase = parameters.get('pcmk_delay_base');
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
      reboot: readAction('reboot', parameters, timeoutMs),
      on: readAction('on', parameters, timeoutMs),
    },
    monitor: readAction('monitor', parameters, timeoutMs),
    questions: {
      list: parameters.get('pcmk_list_action') ?? 'list',
      status: parameters.get('pcmk_status_action') ?? 'status',
    },
    traits,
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
}

/** The time of the action, else that of the device, else that of the cluster. */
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

function readInteger(text: string | undefined, otherwise: number): number {
  const value = Number(text ?? Number.NaN);
  return Number.isInteger(value) ? value : otherwise;
}

/** Values that hold at any time; the first owner's count. */
function plainPairs(
  owners: readonly (readonly AttributeBlock[])[],
  blockById: BlockById,
): Map<string, string> {
  const pairs = new Map<string, string>();
  for (const block of owners.flatMap((blocks) => plainBlocks(blocks, { blockById }))) {
    for (const { name, value } of block.pairs) {
      if (name !== undefined && value !== undefined && !pairs.has(name)) pairs.set(name, value);
    }
  }
  return pairs;
}
