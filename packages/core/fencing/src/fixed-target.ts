import { type FencingLevel, parseSecretReference } from '@holdfast/model';
import type { FenceDevice } from './fence-device.ts';

/** Synonyms in the agents' shared library (fencing.py). If its input has both, the later one wins. */
const PORT = ['port', 'plug'];
const ADDRESS = ['ip', 'ipaddr'];

/** Parameters besides the port that select a machine, where they are not `nodename` and `uuid`. */
const OTHER_SELECTORS: Readonly<Record<string, readonly string[]>> = {
  fence_mpath: ['key'],
  // Its `nodename` is the hypervisor.
  fence_pve: [],
  fence_scsi: ['nodename', 'key'],
  fence_virt: ['domain'],
  fence_xvm: ['domain'],
};

/** Agents for the management controller of one machine. Others are recognized by the parameter `port_as_ip`. */
const CONTROLLER = /^fence_(alom|amt|i?drac|ilo\d?(_ssh|_mp)?|imm|ipmilan(plus)?|redfish|rs[ab])$/;
/** Agents that accept any target, although their metadata suggests otherwise. */
const ANY_TARGET = /^fence_(dummy|powerman|vmware)$/;

/** The parts of a cluster that show which node a device belongs to. */
export interface FencedCluster {
  /** The names of all nodes in lower case. */
  readonly nodes: ReadonlySet<string>;
  readonly levels: readonly FencingLevel[];
}

/**
 * Restricts a device that acts on the same machine whatever the target is. Its success would otherwise confirm the
 * fencing of a node that is still running (rule 8). Any other device is returned unchanged.
 */
export function withFixedTarget(device: FenceDevice, cluster: FencedCluster): FenceDevice {
  if (device.traits.effect === 'nothing') return device;
  const fixed = selectorsOf(device).filter((name) => (device.parameters[name] || 'dynamic') !== 'dynamic');
  if (fixed.length === 0 && !ignoresTarget(device)) return device;
  const argument = device.targetArgument ?? 'port';
  // A target that is passed as `port` would override a configured `plug`. The executor keeps a configured argument.
  const synonym = synonymsOf(device, argument).find((name) => fixed.includes(name));
  return {
    ...device,
    ...(synonym === undefined || synonym === argument ? {} : { targetArgument: synonym }),
    fixedTarget: ownerOf(device, fixed, cluster),
  };
}

/** Drops each entry of the host map whose port has the name of another node and is mapped to that node too. */
export function withoutForeignPorts(device: FenceDevice, nodes: FencedCluster['nodes']): FenceDevice {
  const own = [...device.hostMap].filter(([host, port]) => {
    const name = port.toLowerCase();
    return name === host || !nodes.has(host) || !nodes.has(name) || device.hostMap.get(name) !== port;
  });
  return own.length === device.hostMap.size ? device : { ...device, hostMap: new Map(own) };
}

/** Returns the names of the parameters by which the agent selects a machine. */
function selectorsOf(device: FenceDevice): string[] {
  const { agent, targetArgument = 'port', traits } = device;
  const accepts = (name: string) => traits.parameters?.some((each) => each.name === name) ?? true;
  // In an agent that has its own target parameter and does not use the library, `port` may be a TCP port.
  const port = accepts('plug') || !accepts(targetArgument) ? PORT : [];
  const others = (OTHER_SELECTORS[agent] ?? ['nodename', 'uuid']).filter(accepts);
  const names = [targetArgument, ...port, ...others].flatMap((name) => synonymsOf(device, name));
  return ignoresPort(device) ? names.filter((name) => !PORT.includes(name)) : names;
}

/** Returns the name of a parameter, followed by its other names. */
function synonymsOf({ traits }: FenceDevice, name: string): string[] {
  const declared = (traits.parameters ?? []).map((each) => [
    each.name,
    each.obsoletes ?? each.replacedWith ?? each.name,
  ]);
  return [name, ...[PORT, ADDRESS, ...declared].filter((names) => names.includes(name)).flat()];
}

/** Returns true if the agent selects the machine by its address alone, as `fence_ipmilan` does. */
function ignoresPort({ agent, parameters, traits }: FenceDevice): boolean {
  if (ANY_TARGET.test(agent) || /^(1|yes|on|true)$/i.test(parameters.port_as_ip ?? '')) return false;
  return CONTROLLER.test(agent) || traits.parameters?.some(({ name }) => name === 'port_as_ip') === true;
}

/** Returns true if the agent receives no target, or receives it in a parameter that has no effect. */
function ignoresTarget(device: FenceDevice): boolean {
  const { agent, targetArgument, traits } = device;
  // The parameter `target` is the address of an IPMI controller behind a bridge.
  if (ignoresPort(device)) return ![...ADDRESS, 'target'].includes(targetArgument ?? '');
  if (targetArgument !== undefined) return targetArgument === 'none';
  const takesTarget = traits.parameters?.some(({ name }) => [...PORT, 'nodename'].includes(name)) ?? true;
  return !takesTarget && !ANY_TARGET.test(agent);
}

/** Returns the node whose machine the `fixed` parameters select, or null if that is ambiguous or contradictory. */
function ownerOf(
  device: FenceDevice,
  fixed: readonly string[],
  { nodes, levels }: FencedCluster,
): string | null {
  const { hostList, hostMap, parameters } = device;
  const listed = [...hostList, ...hostMap.keys()];
  // A host list may also have other names of the same host, such as its fully qualified one.
  const hosts = listed.some((name) => nodes.has(name)) ? listed.filter((name) => nodes.has(name)) : listed;
  const settingOf = (name: string) => (parameters[name] ?? '').toLowerCase();
  const selected = fixed.map(settingOf).flatMap((value) => {
    const mapped = hosts.filter((host) => hostMap.get(host)?.toLowerCase() === value);
    return mapped.length > 0
      ? mapped
      : value.split(',').filter((name) => nodes.has(name) || hosts.includes(name));
  });
  if (selected.length > 0) return onlyOne(selected);
  const ports = synonymsOf(device, device.targetArgument ?? 'port').filter((name) => fixed.includes(name));
  const hasOtherPort = ports.some((name) => parseSecretReference(settingOf(name)) === undefined);
  if (hasOtherPort && hosts.some((host) => hostMap.has(host))) return null;
  if (hosts.length > 0 || device.hostCheck === 'dynamic-list') return onlyOne(hosts);
  const own = levels.filter(({ devices }) => devices.split(',').some((id) => id.trim() === device.id));
  return onlyOne(own.map(({ target }) => target?.toLowerCase()));
}

function onlyOne(names: readonly (string | undefined)[]): string | null {
  return new Set(names).size === 1 ? (names[0] ?? null) : null;
}
