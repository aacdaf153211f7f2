import { assignments } from '@holdfast/formats';
import { quoteForShell } from '@holdfast/model';
import type { Outcome } from '../import-result.ts';
import { type HealthCheck, healthCheck, scriptUser } from './health-checks.ts';
import type { KeepalivedStatement } from './parse-keepalived.ts';
import type { HostPart, ParsedHost, Service } from './shared-instances.ts';
import { tokenAfter, type VrrpAddress, type VrrpTrack } from './vrrp-instance.ts';

/** Callback that records the import outcome of a line. */
export type ReportOutcome = (statement: KeepalivedStatement, outcome: Outcome) => void;

/** The hosts being imported, and the state shared while their services are translated. */
export interface ServiceContext {
  readonly hosts: readonly ParsedHost[];
  readonly checks: Map<string, HealthCheck>;
  readonly report: ReportOutcome;
}

/** Translates a service's VRRP instances to a group of virtual IPs, routes and scripts, with its constraints. */
export function serviceStatements(service: Service, id: string, context: ServiceContext): string[] {
  const { hosts } = context;
  const parts = service.instances.flatMap((each) => each.parts);
  const members = [
    ...addressStatements(service, id, context),
    ...routeStatements(parts, id, context),
    ...scriptStatements([...service.groups, ...parts], id, context),
  ];
  if (members.length === 0) return [];
  // `nopreempt` takes effect only if no host has `state MASTER`.
  const stays =
    parts.some(({ instance }) => instance.noPreempt) &&
    !parts.some(({ instance }) => instance.startsAsMaster);
  const waitS = stays ? 0 : Math.max(...parts.map(({ instance }) => instance.preemptDelayS));
  const meta = `meta resource-stickiness=${stays ? 'INFINITY' : 0}${waitS > 0 ? ` move-back-after=${waitS}s` : ''}`;
  const [only] = members;
  // A single member needs no group and takes the name of the VRRP instance.
  const resources =
    only !== undefined && members.length === 1
      ? [`${only.statement.replace(`primitive ${only.id} `, `primitive ${id} `)} ${meta}`]
      : [
          ...members.map(({ statement }) => statement),
          `group ${id} ${members.map((each) => each.id).join(' ')} ${meta}`,
        ];
  const places = hosts.map(({ name }) => {
    const own = parts.filter(({ host }) => host === name);
    const score = own.length > 0 ? Math.max(...own.map(({ instance }) => instance.priority)) : '-inf';
    return `location ${id}-on-${name} ${id} ${score}: ${name}`;
  });
  return [...resources, ...places, ...trackStatements([...service.groups, ...parts], id, context)];
}

interface Member {
  readonly id: string;
  readonly statement: string;
}

function addressStatements({ instances }: Service, id: string, { report }: ServiceContext): Member[] {
  const found: Member[] = [];
  for (const { parts } of instances) {
    const byIp = new Map<string, { address: VrrpAddress; nic: string | undefined; part: HostPart }[]>();
    for (const part of parts)
      for (const address of part.instance.addresses) {
        const nic = address.nic ?? part.instance.nic;
        byIp.set(address.ip, [...(byIp.get(address.ip) ?? []), { address, nic, part }]);
      }
    for (const [ip, places] of byIp) {
      const nics = new Set(places.map(({ nic }) => nic));
      const [nic] = nics.size === 1 ? nics : [];
      const prefix =
        places.find(({ address }) => address.prefix)?.address.prefix ?? (ip.includes(':') ? '128' : '32');
      const params = assignments({ ip, cidr_netmask: nics.size === 1 ? prefix : undefined, nic });
      const member = `${id}-${ip.replace(/:/g, '.').replace(/^\.+|\.+$/g, '')}`;
      found.push({
        id: member,
        statement: `primitive ${member} ocf:holdfast:vip params ${params} op monitor interval=10s timeout=20s`,
      });
      for (const { address, part } of places)
        report(
          address.statement,
          part.instance.priority === OWNER_PRIORITY
            ? [
                'changed',
                `priority ${OWNER_PRIORITY} means that this address is configured statically on ${part.host}: ` +
                  'remove it from the network configuration of that host first',
              ]
            : nics.size === 1
              ? ['kept', `added to ${id}`]
              : [
                  'changed',
                  `added to ${id}, on the interface in the same subnet, because the hosts name different interfaces`,
                ],
        );
    }
  }
  return found;
}

/** The VRRP priority of the address owner, which has the address configured statically. */
const OWNER_PRIORITY = 255;

function routeStatements(parts: readonly HostPart[], id: string, { report }: ServiceContext): Member[] {
  const found = new Map<string, Member>();
  for (const { instance } of parts)
    for (const route of instance.routes) {
      const { words } = route;
      const target = tokenAfter(words, 'to') ?? words.find((each) => /^[\da-f.:]+(\/\d+)?$/i.test(each));
      const gateway = tokenAfter(words, 'via') ?? tokenAfter(words, 'gw');
      if (
        target === undefined ||
        words.includes('or') ||
        /^(blackhole|unreachable|prohibit|throw)$/.test(words[0] ?? '')
      ) {
        report(route, [
          'dropped',
          'ocf:heartbeat:Route supports only routes with a single gateway or interface',
        ]);
        continue;
      }
      const destination = /^(0\.0\.0\.0\/0|::\/0)$/.test(target) ? 'default' : target;
      const params = assignments({
        destination,
        gateway,
        device: tokenAfter(words, 'dev') ?? (gateway === undefined ? instance.nic : undefined),
        source: tokenAfter(words, 'src'),
        table: tokenAfter(words, 'table'),
      });
      const member = found.get(params)?.id ?? `${id}-route-${found.size + 1}`;
      found.set(params, {
        id: member,
        statement: `primitive ${member} ocf:heartbeat:Route params ${params} op monitor interval=10s timeout=20s`,
      });
      report(route, ['kept', `added to ${id}`]);
    }
  return [...found.values()];
}

/** Translates notify scripts to a service in the group, which runs one script on start and another on stop. */
function scriptStatements(
  parts: readonly HostPart[],
  id: string,
  { hosts, report }: ServiceContext,
): Member[] {
  const onStart = new Set<string>();
  const onStop = new Set<string>();
  for (const { instance } of parts) {
    const { scripts, statement, priority } = instance;
    const kind = statement.words[0] === 'vrrp_sync_group' ? 'GROUP' : 'INSTANCE';
    const all = scripts.get('notify');
    const onLoss = ['notify_backup', 'notify_fault', 'notify_stop'].flatMap(
      (each) => scripts.get(each) ?? [],
    )[0];
    const notifyCommand = (state: string) =>
      all === undefined ? [] : [`${all} ${kind} ${quoteForShell(instance.name)} ${state} ${priority}`];
    for (const each of [scripts.get('notify_master') ?? [], notifyCommand('MASTER')].flat())
      onStart.add(each);
    for (const each of [onLoss ?? [], notifyCommand('BACKUP')].flat()) onStop.add(each);
    for (const line of statement.block ?? []) {
      const [keyword = ''] = line.words;
      if (!scripts.has(keyword)) continue;
      const isUsed = keyword === 'notify' || keyword === 'notify_master' || scripts.get(keyword) === onLoss;
      report(
        line,
        isUsed
          ? [
              'changed',
              `runs on the node that ${keyword === 'notify_master' ? 'acquires' : 'acquires or releases'} the ` +
                'virtual IP; a node that never held it runs no script',
            ]
          : ['dropped', 'a node that releases the virtual IP runs only one script, regardless of the reason'],
      );
    }
  }
  if (onStart.size + onStop.size === 0) return [];
  const lost = [...onStop, 'exit'].join('; ');
  const command = [
    `lost() { ${lost}; }`,
    'trap lost TERM',
    ...onStart,
    'while :; do sleep 3600 & wait $!; done',
  ].join('; ');
  const user = [
    ...parts.flatMap(({ instance }) => instance.scriptUser ?? []),
    ...hosts.flatMap(({ statements }) => scriptUser(statements) ?? []),
  ][0];
  const member = `${id}-scripts`;
  const params = assignments({ command, user, stop_timeout: '30s' });
  return [
    {
      id: member,
      statement: `primitive ${member} ocf:holdfast:service params ${params} op monitor interval=10s timeout=20s op stop interval=0 timeout=40s`,
    },
  ];
}

/** Translates tracked checks to colocations: mandatory without a weight, and a preference with one. */
function trackStatements(
  parts: readonly HostPart[],
  id: string,
  { hosts, checks, report }: ServiceContext,
): string[] {
  const found = new Map<string, readonly string[]>();
  for (const { instance } of parts)
    for (const track of instance.tracks) {
      const check = checks.get(keyOf(track)) ?? healthCheck(track, hosts);
      if (!check) {
        report(track.statement, ['dropped', `${track.name} is not defined in any file`]);
        continue;
      }
      checks.set(keyOf(track), check);
      const weight = track.weight ?? check.weight;
      const isReverse = track.isReverse ?? check.isReverse;
      const size = weight === 0 ? 'inf' : String(Math.abs(weight));
      found.set(check.id, [
        `colocation ${id}-with-${check.id} ${isReverse ? '-' : ''}${size}: ${id} ${check.id}`,
        // Without the ordering, a service starting together with its check would be placed before the check has a
        // result.
        ...(isReverse ? [] : [`order ${id}-after-${check.id} Optional: ${check.id} ${id}`]),
      ]);
      report(track.statement, [
        'kept',
        weight === 0
          ? `${id} runs only on nodes where ${check.id} is ${isReverse ? 'not ' : ''}running`
          : `nodes where ${check.id} is running score ${size} ${isReverse ? 'lower' : 'higher'}`,
      ]);
    }
  return [...found.values()].flat();
}

function keyOf({ kind, name }: VrrpTrack): string {
  return `${kind} ${name}`;
}
