import type { KeepalivedStatement } from './parse-keepalived.ts';
import { readInstance, type VrrpInstance } from './vrrp-instance.ts';

/** One host's definition of a VRRP instance or sync group. */
export interface HostPart {
  readonly host: string;
  readonly instance: VrrpInstance;
}

/** A `vrrp_instance`, with its definition on each host that has it. */
export interface SharedInstance {
  readonly parts: readonly HostPart[];
}

/** VRRP instances that fail over together: those of a `vrrp_sync_group`, or a single one. */
export interface Service {
  readonly name: string;
  readonly instances: readonly SharedInstance[];
  /** The definition of the sync group on each host. */
  readonly groups: readonly HostPart[];
}

/** A host with its parsed configuration. */
export interface ParsedHost {
  readonly name: string;
  readonly statements: readonly KeepalivedStatement[];
}

/**
 * Matches VRRP instances across hosts and groups them into services. Instances match if they have the same name and
 * router id. They also match if they share an address, because separate resources would configure it twice.
 */
export function findServices(hosts: readonly ParsedHost[]): Service[] {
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

function isMember(groups: readonly HostPart[], host: string, instance: string): boolean {
  const own = groups.find((each) => each.host === host)?.instance.statement.block ?? [];
  return own
    .filter(({ words }) => words[0] === 'group')
    .some(({ words, block = [] }) =>
      [words.slice(1), ...block.map((each) => each.words)].flat().includes(instance),
    );
}
