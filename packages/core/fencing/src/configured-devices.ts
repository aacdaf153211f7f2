import {
  type Configuration,
  mergeTemplate,
  parseDurationMs,
  primitivesOf,
  ResolvedResources,
  type RuleTime,
} from '@holdfast/model';
import { hostAttributes } from './device-rules.ts';
import {
  blocksNetwork,
  type FenceAgentTraits,
  isKnownFenceAgent,
  traitsByName,
  traitsWithUnfencing,
} from './fence-agent-traits.ts';
import type { DeviceAction, DeviceQuery, FenceAction, FenceDevice } from './fence-device.ts';
import { withFixedTarget, withoutForeignPorts } from './fixed-target.ts';
import { readHostList, readHostMap } from './pcmk-parameters.ts';

/** Inputs needed to build devices, in addition to their own configuration. */
export interface DeviceContext {
  /** Returns the traits of an agent. Default: `traitsByName`. */
  readonly traitsOf?: (agent: string) => FenceAgentTraits;
  /** `fencing-timeout`, used for devices without their own timeout. Milliseconds, default 60,000. */
  readonly timeoutMs?: number;
  /** The names of the members, which need not have an entry in the configuration. */
  readonly members?: readonly string[];
  /** The time for date rules. Default: none applies. */
  readonly time?: RuleTime | undefined;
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
  { traitsOf = traitsByName, timeoutMs = DEFAULT_TIMEOUT_MS, members = [], time }: DeviceContext = {},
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
    const provides = resolved.meta(id).get('provides');
    const isUndeclared = !isKnownFenceAgent(type) && provides !== 'power' && provides !== 'unfencing';
    // The success of such a device may leave the host running, so it confirms nothing (rule 18).
    const own: FenceAgentTraits =
      isUndeclared && traitsOf(type).effect === 'power'
        ? { ...traitsOf(type), effect: 'nothing' }
        : traitsOf(type);
    const deviceWith = (parameters: ReadonlyMap<string, string>): FenceDevice => {
      const traits = provides === 'unfencing' ? traitsWithUnfencing(type, own, parameters) : own;
      const parts = { agent: type, traits, parameters, timeoutMs };
      const device = { ...makeDevice(id, parts), splitsReboot: canSplitReboot(parts) };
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
    const hasRules = members.length > 0 && resolved.possibleParams(id).length > 1;
    devices.push({
      ...deviceWith(resolved.params(id)),
      ...(isUndeclared && { isUndeclared }),
      ...(hasRules && { byHost: new Map([...members].sort().map(onHost)) }),
    });
  }
  return devices;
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
    !blocksNetwork(parameters) &&
    method?.toLowerCase() !== 'cycle' &&
    !['reboot', 'off', 'on'].some((action) => parameters.has(`pcmk_${action}_action`))
  );
}

function makeDevice(
  id: string,
  { agent, traits, parameters, timeoutMs }: DeviceParts,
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
      list: readQuery('list', parameters),
      status: readQuery('status', parameters),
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
}

/** Reads a query's settings. One attempt is the default, because the action that it precedes is retried with it. */
function readQuery(query: 'list' | 'status', parameters: ReadonlyMap<string, string>): DeviceQuery {
  const timeoutMs = parseDurationMs(parameters.get(`pcmk_${query}_timeout`) ?? '') ?? 0;
  return {
    agentAction: parameters.get(`pcmk_${query}_action`) ?? query,
    attempts: Math.max(1, readInteger(parameters.get(`pcmk_${query}_retries`), 1)),
    ...(timeoutMs > 0 && { timeoutMs }),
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
