import { isLinkLocal } from '@holdfast/model';
import type { ReportOutcome } from './line-outcomes.ts';
import type { ParsedHost } from './parsed-host.ts';
import { readInstance, type VrrpInstance } from './vrrp-instance.ts';

/** A `vrrp_instance` or `vrrp_sync_group`, as its definition on each host that has it. */
export type SharedInstance = readonly VrrpInstance[];

/** VRRP instances that fail over together: those of a `vrrp_sync_group`, or a single one. */
export interface Service {
  readonly name: string;
  readonly instances: readonly SharedInstance[];
  /** Empty without a sync group. */
  readonly group: SharedInstance;
}

/** Matches VRRP instances across hosts and groups them into services. */
export function findServices(hosts: readonly ParsedHost[], report: ReportOutcome): Service[] {
  const read = (keyword: string) =>
    hosts.flatMap((host) =>
      host.statements
        .filter(({ words }) => words[0] === keyword)
        .map((each) => readInstance(each, host, report)),
    );
  const remaining = new Set(matchInstances(read('vrrp_instance'), report));
  const groups: { name: string; instances: SharedInstance[]; group: VrrpInstance[] }[] = [];
  for (const part of read('vrrp_sync_group')) {
    const names = part.settings.entries('group').flatMap(({ words }) => words);
    const isMember = (shared: SharedInstance) =>
      shared.some(({ host, name }) => host === part.host && names.includes(name));
    // Sync groups match by their members, because their names need not be the same on all hosts.
    const same = groups.find(({ instances }) => instances.some(isMember));
    const added = [...remaining].filter(isMember);
    if (same?.group.some(({ host }) => host === part.host) || (same === undefined && added.length === 0)) {
      report(part.statement, ['dropped', 'its instances are undefined, or belong to another sync group']);
      continue;
    }
    const service = same ?? { name: part.name, instances: [], group: [] };
    if (same === undefined) groups.push(service);
    service.group.push(part);
    service.instances.push(...added);
    for (const each of added) remaining.delete(each);
  }
  const singles = [...remaining].map((each) => ({ name: each[0]?.name ?? '', instances: [each], group: [] }));
  return [...groups, ...singles];
}

/**
 * Instances match if they have the same name and router id. They also match if they share an address, because separate
 * resources would configure it twice. A link-local address is the weakest evidence: every link may have the same.
 */
function matchInstances(parts: readonly VrrpInstance[], report: ReportOutcome): SharedInstance[] {
  const all: VrrpInstance[][] = [];
  const byKey = new Map<string, VrrpInstance[]>();
  for (const part of parts) {
    const keys = [
      ...part.addresses.flatMap(({ ip }) => (isLinkLocal(ip) ? [] : ip)),
      `${part.routerId} ${part.name}`,
      ...part.addresses.flatMap(({ ip, nic }) => (isLinkLocal(ip) ? `${ip}%${nic}` : [])),
    ];
    const same = keys
      .map((key) => byKey.get(key))
      .find((each) => each?.every(({ host }) => host !== part.host));
    const shared = same ?? [];
    if (same === undefined) all.push(shared);
    shared.push(part);
    for (const key of keys) if (!byKey.has(key)) byKey.set(key, shared);
    if (shared.some(({ routerId }) => routerId !== part.routerId))
      for (const { statement } of shared)
        report(statement, [
          'changed',
          'the hosts use different router ids, but only one node holds the address',
        ]);
  }
  return all;
}
