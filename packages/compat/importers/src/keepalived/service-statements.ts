import { isLinkLocal } from '@holdfast/model';
import type { HealthChecks } from './health-checks.ts';
import type { ReportOutcome } from './line-outcomes.ts';
import { cloneOnHosts, type Parameters, parametersByNode } from './node-parameters.ts';
import type { ParsedHost } from './parsed-host.ts';
import { type Candidate, translatePreemption } from './preemption.ts';
import { type FollowedServer, serverTracks } from './server-tracks.ts';
import type { Service, SharedInstance } from './shared-instances.ts';
import { readTracks, trackParameter } from './vrrp-tracks.ts';

/** The hosts being imported, and the state shared while their services are translated. */
export interface ServiceContext {
  readonly hosts: readonly ParsedHost[];
  readonly checks: HealthChecks;
  /** Maps each virtual IP to the id of its service. */
  readonly addresses: Map<string, string>;
  /** The real servers that decide where a virtual IP runs. */
  readonly followed: readonly FollowedServer[];
  /** The meta attributes of every top-level resource. */
  readonly meta: string;
  readonly newId: (name: string) => string;
  readonly report: ReportOutcome;
}

/** Translates a service to a set of addresses and routes, the trackers of its instances, and its constraints. */
export function serviceStatements(service: Service, context: ServiceContext): string[] {
  const { hosts, report } = context;
  const id = context.newId(service.name);
  const parts = service.instances.flat();
  const candidates = hosts.flatMap((host): Candidate[] => {
    const instances = parts.filter((each) => each.host === host);
    if (instances.length === 0) return [];
    const group = service.group.find((each) => each.host === host);
    const priority = Math.max(...instances.map((each) => each.priority));
    const ips = instances.flatMap((each) => each.addresses.map(({ ip }) => ip));
    const followed = context.followed.filter(({ virtual }) => ips.includes(virtual.ip));
    const tracks = [
      ...readTracks(instances, group, context),
      ...serverTracks(followed, host, context.checks),
    ];
    return [{ host: host.name, instances, priority, tracks }];
  });
  const sets = new Map(candidates.map((each) => [each.host, setParameters(each, id, context)]));
  const { stays, byHost: preemption } = translatePreemption(candidates, report);
  reportService(service, id, candidates, context);
  const meta = `meta resource-stickiness=${stays ? 'INFINITY' : 0} ${context.meta}`;
  // A single address becomes a set too, so that a second one can be added without a restart.
  return [
    `primitive ${id} ocf:holdfast:addresses ${parametersByNode(sets)} ${meta} op monitor interval=10s timeout=20s`,
    ...candidates.map(({ host, priority }) => `location ${id}-on-${host} ${id} ${priority}: ${host}`),
    ...trackerStatements(service, { id, candidates, preemption }, context),
  ];
}

function reportService(
  { instances, group }: Service,
  id: string,
  candidates: readonly Candidate[],
  { hosts, report }: ServiceContext,
): void {
  const having = candidates.map(({ host }) => host);
  const place =
    having.length < hosts.length ? `, only on ${having.join(', ')}: no other file defines it` : '';
  for (const { statement } of [...group, ...instances.flat()])
    report(statement, ['kept', `converted to ${id}${place}`]);
  for (const { host, settings } of group) {
    const listed = settings.entries('group').flatMap(({ words }) => words);
    const own = candidates.find((each) => each.host === host.name)?.instances ?? [];
    const isSame =
      group.length === candidates.length &&
      listed.length === instances.length &&
      own.filter(({ name }) => listed.includes(name)).length === instances.length;
    for (const line of settings.all('group'))
      report(
        line,
        isSame
          ? ['kept', `the instances are grouped in ${id}`]
          : [
              'changed',
              `the files define different members, and ${id} moves all that exist together on every node`,
            ],
      );
  }
}

/** Returns one host's parameters of the set. The name lets the trackers find the set after a rename. */
function setParameters({ host, instances }: Candidate, id: string, context: ServiceContext): Parameters {
  const { addresses: owners, report } = context;
  const seen = new Set<string>();
  const addresses = instances
    .flatMap((each) => each.addresses)
    .filter(({ ip, nic, statement }) => {
      // The hosts may have different names for the interface of a link.
      const key = isLinkLocal(ip) ? `${ip}%${nic} on ${host}` : ip;
      if (seen.has(`${ip} ${nic}`) || (owners.get(key) ?? id) !== id) {
        report(statement, ['dropped', `${owners.get(key)} already has this address`]);
        return false;
      }
      owners.set(key, id);
      seen.add(`${ip} ${nic}`);
      return true;
    });
  const join = (entries: readonly { text: string }[]) =>
    entries.map(({ text }) => text).join('; ') || undefined;
  return {
    name: id,
    addresses: join(addresses),
    routes: join(instances.flatMap((each) => each.routes)),
    rules: join(instances.flatMap((each) => each.rules)),
  };
}

interface TrackedService {
  readonly id: string;
  readonly candidates: readonly Candidate[];
  readonly preemption: ReadonlyMap<string, Parameters>;
}

/** Returns the tracker that places the service, and one more for each member of a sync group that has scripts. */
function trackerStatements(
  { group, instances }: Service,
  { id, candidates, preemption }: TrackedService,
  { newId, meta }: ServiceContext,
): string[] {
  const scripts = candidates.flatMap(({ tracks }) => tracks.filter(({ kind }) => kind === 'script'));
  const tracker = (name: string, shared: SharedInstance, more: (host: string) => Parameters) => {
    const byHost = new Map(
      candidates.map(({ host, priority, tracks }): [string, Parameters] => {
        const own = shared.find((each) => each.host.name === host);
        const isGroup = shared === group;
        const identity = own?.scripts.notify && { name: own.name, kind: isGroup ? 'GROUP' : undefined };
        const base = { priority: String(isGroup ? priority : (own?.priority ?? priority)), holds: id };
        return [
          host,
          { ...more(host), ...base, track: trackParameter(tracks), ...identity, ...own?.scripts },
        ];
      }),
    );
    // The orderings make a first placement wait for the first results of all nodes.
    return [
      ...cloneOnHosts(name, 'tracker', byHost, meta),
      ...[...new Set(scripts.map((each) => each.name))].map(
        (check) => `order ${name}-after-${check} Optional: ${check}-clone ${name}-clone`,
      ),
      `order ${name}-first Optional: ${name}-clone ${id} symmetrical=false`,
    ];
  };
  const attribute = newId(`${id}-tracker`);
  const [main = [], ...others] = group.length > 0 ? [group, ...instances] : instances;
  return [
    ...tracker(attribute, main, (host) => ({ attribute, ...preemption.get(host) })),
    `location ${id}-tracked ${id} rule -inf: not_defined ${attribute} rule ${attribute}: defined ${attribute}`,
    ...others
      .filter((shared) => shared.some((each) => Object.keys(each.scripts).length > 0))
      .flatMap((shared) => tracker(newId(`${shared[0]?.name}-tracker`), shared, () => ({}))),
  ];
}
