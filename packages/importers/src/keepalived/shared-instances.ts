import type { KeepalivedStatement } from './parse-keepalived.ts';
import { readInstance, type VrrpInstance } from './vrrp-instance.ts';

/** One host's part in something that several have. */
export interface HostPart {
  readonly host: string;
  readonly instance: VrrpInstance;
}

/** A `vrrp_instance` of all the hosts that have it. */
export interface SharedInstance {
  readonly parts: readonly HostPart[];
}

/** Instances that hold together: those of a `vrrp_sync_group`, or a single one. */
export interface Service {
  readonly name: string;
  readonly instances: readonly SharedInstance[];
  /** The sync group itself, on each host. */
  readonly groups: readonly HostPart[];
}

/** A host with its statements. */
export interface ReadHost {
  readonly name: string;
  readonly statements: readonly KeepalivedStatement[];
}

/**
 * Finds what the hosts have in common: instances with an address in common are one, since two resources would have it
 * twice, and those with their name and router id in common.
 */
export function findServices(hosts: readonly ReadHost[]): Service[] {
  const shared: { parts: HostPart[] }[] = [];
  const groups = new Map<string, HostPart[]>();
  for (const { name: host, statements } of hosts)
    for (const statement of statements) {
      const [keyword] = statement.words;
      if (keyword !== 'vrrp_instance' && keyword !== 'vrrp_sync_group') continue;
      const part = { host, instance: readInstance(statement) };
      if (keyword === 'vrrp_sync_group') {
        const { name } = part.instance;
        groups.set(name, [...(groups.get(name) ?? []), part]);
        continue;
      }
      const same = shared.find(({ parts }) =>
        parts.every((each) => each.host !== host && isSame(each, part)),
      );
      if (same) same.parts.push(part);
      else shared.push({ parts: [part] });
    }
  const services: Service[] = [];
  const grouped = new Set<SharedInstance>();
  for (const [name, parts] of groups) {
    const instances = shared.filter(
      (each) =>
        !grouped.has(each) && each.parts.some(({ host, instance }) => isMember(parts, host, instance.name)),
    );
    for (const each of instances) grouped.add(each);
    if (instances.length > 0) services.push({ name, instances, groups: parts });
  }
  for (const each of shared)
    if (!grouped.has(each))
      services.push({ name: each.parts[0]?.instance.name ?? '', instances: [each], groups: [] });
  return services;
}

function isSame({ instance: one }: HostPart, { instance: other }: HostPart): boolean {
  const hasCommonAddress = one.addresses.some(({ ip }) => other.addresses.some((each) => each.ip === ip));
  return hasCommonAddress || (one.routerId === other.routerId && one.name === other.name);
}

/** True when the sync group of this host names the instance. */
function isMember(groups: readonly HostPart[], host: string, instance: string): boolean {
  const own = groups.find((each) => each.host === host)?.instance.statement.block ?? [];
  return own
    .filter(({ words }) => words[0] === 'group')
    .some(({ words, block = [] }) =>
      [words.slice(1), ...block.map((each) => each.words)].flat().includes(instance),
    );
}
