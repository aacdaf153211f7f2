import { type Configuration, ConfigurationFacts, evaluateBlocks, type RuleContext } from '@holdfast/model';
import type { FenceDevice } from './fence-device.ts';

/**
 * Returns the node attributes that the rules of a device see on a host. As in Pacemaker, transient ones are not among
 * them, so every node computes the same result from the configuration.
 */
export function hostAttributes(
  configuration: Configuration,
  host: string,
  rule: RuleContext,
): Map<string, string> {
  const facts = new ConfigurationFacts(configuration);
  const node = configuration.nodes.find(({ name }) => name === host);
  const into = new Map(Object.entries({ '#uname': host, '#id': node?.id ?? host, '#kind': 'cluster' }));
  const clusterName = facts.value('cluster-name');
  if (clusterName !== undefined) into.set('#cluster-name', clusterName);
  const { references } = facts.resolved.context;
  evaluateBlocks(node?.attributes ?? [], { ...rule, nodeAttributes: into }, { references, into });
  const site = into.get('site-name') ?? clusterName;
  return site === undefined ? into : into.set('#site-name', site);
}

/** Returns the device with the parameters that it has on a host; undefined if that host must not run it. */
export function deviceOn(device: FenceDevice, host: string): FenceDevice | undefined {
  return device.byHost ? device.byHost.get(host) : device;
}

/** Returns the device as each host would run it. */
export function variantsOf(device: FenceDevice): FenceDevice[] {
  return device.byHost ? [...device.byHost.values()] : [device];
}

/**
 * Restricts a device to the hosts on which it can act on the target. Returns undefined if there is none. The steps of a
 * level and what they confirm are decided before a host is chosen, so the remaining hosts must agree on them (rule 8).
 */
export function deviceAgainst(
  device: FenceDevice,
  target: string,
  isAble: (device: FenceDevice, target: string) => boolean,
): FenceDevice | undefined {
  if (!device.byHost) return isAble(device, target) ? device : undefined;
  const able = [...device.byHost].filter(([, each]) => isAble(each, target));
  const others = able.filter(([host]) => host !== target);
  const [, first] = others.find(([, each]) => each.traits.effect !== 'nothing') ?? others[0] ?? able[0] ?? [];
  if (!first) return undefined;
  return { ...first, byHost: new Map(able.filter(([, each]) => methodOf(each) === methodOf(first))) };
}

function methodOf({ traits, splitsReboot, actions }: FenceDevice): string {
  return `${traits.effect} ${splitsReboot} ${actions.reboot.agentAction}`;
}

export function serializeDevices(devices: readonly (FenceDevice | readonly FenceDevice[])[]): string {
  return JSON.stringify(devices, (_, value) => (value instanceof Map ? [...value] : value));
}
