import { fillExample, loadExample } from '@holdfast/admin';
import { NONE } from '../../../packages/libraries/admin/src/example/fill-example.ts';
import { colocatedAfter, primitive, TICKET } from './plan.ts';

/** A configuration of the table, and the two services at which its faults and events aim. */
export interface StackConfiguration {
  readonly provider: string;
  readonly dependent: string;
  /** Whether it is written for exactly two data nodes. */
  readonly isPair?: boolean;
  statements(nodes: readonly string[]): string;
}

/** Values for the placeholders that have no default. The setup supplies the fence devices. */
const VALUES: Readonly<Record<string, string | typeof NONE>> = {
  address: '192.0.2.10',
  address1: '192.0.2.11',
  address2: '192.0.2.12',
  dns_server: '192.0.2.53',
  device: '/dev/sdb',
  unit1: 'first',
  unit2: 'second',
  booth_address: NONE,
  power: NONE,
};

/** @param promotable the example's name for the primitive that the simulator knows as `db` */
function example(name: string, promotable = 'db'): StackConfiguration['statements'] {
  return (nodes) => {
    const loaded = loadExample(name);
    const values = loaded.placeholders.map(
      (each) =>
        [each.name, each.default === 'none' ? NONE : (each.default ?? VALUES[each.name] ?? 'x')] as const,
    );
    const text = fillExample(loaded, nodes, new Map<string, string | typeof NONE>(values));
    return text.replace(/^(#.*)?\n/gm, '').replace(new RegExp(`(?<= )${promotable}(?= )`, 'g'), 'db');
  };
}

const home = (id: string, node: string | undefined) => `location ${id}-home ${id} 100: ${node}`;

/** Each service prefers a node of its own, as far as there are enough. */
function spread(nodes: readonly string[], ...ids: readonly string[]): string[] {
  return ids.map((id, at) => home(id, nodes.at(-1 - (at % nodes.length))));
}

function own(lines: (nodes: readonly string[]) => readonly string[]): StackConfiguration {
  return { provider: 'store', dependent: 'app', statements: (nodes) => lines(nodes).join('\n') };
}

function ordered(kind: string): StackConfiguration {
  return own((nodes) => [
    primitive('store'),
    primitive('app'),
    `order store-first ${kind}: store app`,
    ...spread(nodes, 'store', 'app'),
  ]);
}

export const CONFIGURATIONS = {
  postgres: { provider: 'db', dependent: 'pg-address', statements: example('postgres', 'pg') },
  mariadb: { provider: 'db', dependent: 'db-address', statements: example('mariadb') },
  redis: { provider: 'db', dependent: 'cache-address', statements: example('redis', 'cache') },
  'drbd-mariadb': {
    provider: 'db',
    dependent: 'drbd-address',
    isPair: true,
    statements: example('drbd-mariadb', 'drbd-disk'),
  },
  'web-with-database': {
    provider: 'site-database',
    dependent: 'site-web',
    statements: example('web-with-database'),
  },
  'web-pool': { provider: 'balancer', dependent: 'pool-address', statements: example('web-pool') },
  'read-only-clones': {
    provider: 'files',
    dependent: 'files-server',
    statements: example('read-only-clones'),
  },
  'two-sites': { provider: 'client-address', dependent: 'site-server', statements: example('two-sites') },
  'virtual-machines': { provider: 'vm', dependent: 'vm', statements: example('virtual-machines') },
  group: own((nodes) => [
    primitive('store'),
    primitive('app'),
    'group shop store app',
    ...spread(nodes, 'shop'),
  ]),
  'mandatory-order': ordered('Mandatory'),
  'optional-order': ordered('Optional'),
  'serialized-order': ordered('Serialize'),
  'anti-colocation': own((nodes) => [
    primitive('store', 'meta priority=10'),
    primitive('app'),
    'colocation app-apart -inf: app store',
    `location app-only app -inf: ${nodes.at(-1)}`,
    ...nodes.slice(2).map((_, at) => `location store-only-${at} store -inf: ${nodes[at]}`),
    ...spread(nodes, 'store', 'app'),
  ]),
  utilization: own((nodes) => [
    'property placement-strategy=utilization',
    ...nodes.map((node) => `node ${node} utilization memory=64`),
    ...['store', 'app', 'mail']
      .slice(0, nodes.length)
      .map((id, at) => primitive(id, `utilization memory=48 meta priority=${at === 0 ? 10 : 1}`)),
    ...spread(nodes, 'store', 'app'),
  ]),
  'notified-clone': own(() => [
    primitive('store'),
    'clone stores store meta notify=true interleave=true',
    primitive('app'),
    ...colocatedAfter('app', 'stores'),
  ]),
  ticket: own((nodes) => [
    primitive('store'),
    primitive('app'),
    `rsc_ticket store-ticket ${TICKET}: store loss-policy=stop`,
    ...colocatedAfter('app', 'store'),
    ...spread(nodes, 'store'),
  ]),
} as const satisfies Record<string, StackConfiguration>;

export type ConfigurationName = keyof typeof CONFIGURATIONS;
