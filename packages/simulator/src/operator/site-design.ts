import { readConfiguration } from '@holdfast/formats';
import type { Configuration } from '@holdfast/model';
import type { ClusterDesign } from '../workload/cluster-design.ts';
import { drawRoles } from '../workload/cluster-shape.ts';
import { DATABASE } from '../workload/extras.ts';
import type { SeededRandom } from '../world/random.ts';

export const SIZES = ['2 nodes', '3 nodes', '5 nodes'] as const;
const FENCING = ['fence device', 'topology by name', 'topology by attribute', 'no fence device'] as const;
const POLICIES = ['default', 'stop', 'freeze', 'demote', 'ignore', 'fence'] as const;
const OPTIONAL = ['group', 'migratable', 'promotable', 'clone-max=1', 'unique clone', 'ticket'] as const;

/** Everything that a drawn configuration may contain. */
export const FEATURES = [
  ...SIZES,
  ...FENCING,
  'power fencing',
  'watchdog',
  'witness object',
  'non-atomic store',
  ...POLICIES.map((policy) => `no-quorum-policy ${policy}` as const),
  ...OPTIONAL,
] as const;

export type Feature = (typeof FEATURES)[number];

export const TICKET = 'main';
/** The service that needs the ticket. */
export const TICKET_SERVICE = 'billing';
/** A machine that the fence devices control but that is not a cluster node. */
export const FOREIGN_MACHINE = 'far';
export const WATCHDOG_MS = 3000;
export const MONITOR_MS = 5000;

/** Each service's dependency, through an order constraint or a group. */
export const DEPENDENCIES: ReadonlyMap<string, string> = new Map([
  ['web', 'store'],
  ['app', 'vip'],
]);

/** The cluster of one operator run. */
export interface SiteDesign {
  readonly features: ReadonlySet<Feature>;
  readonly cluster: ClusterDesign;
}

function primitive(id: string, more = ''): string {
  const timeouts = 'op start timeout=20s op stop timeout=10s';
  return `primitive ${id} ocf:pacemaker:Dummy params state=${id} op monitor interval=${MONITOR_MS}ms ${timeouts} ${more}`;
}

const RESOURCES: Readonly<Record<(typeof OPTIONAL)[number], readonly string[]>> = {
  group: [primitive('vip'), primitive('app'), 'group shop vip app'],
  migratable: [primitive('vm', 'meta allow-migrate=true')],
  promotable: [
    primitive(DATABASE, 'op monitor interval=4s role=Promoted').replace('Dummy', 'Stateful'),
    `clone databases ${DATABASE} meta promotable=true interleave=true`,
  ],
  'clone-max=1': [primitive('single'), 'clone singles single meta clone-max=1'],
  'unique clone': [
    primitive('worker'),
    'clone workers worker meta globally-unique=true clone-max=2 clone-node-max=2',
  ],
  ticket: [
    primitive(TICKET_SERVICE),
    `rsc_ticket needs-ticket ${TICKET}: ${TICKET_SERVICE} loss-policy=stop`,
  ],
};

function drawFeatures(random: SeededRandom): Set<Feature> {
  const size = random.pick([
    '2 nodes',
    '2 nodes',
    '2 nodes',
    '3 nodes',
    '3 nodes',
    '3 nodes',
    '5 nodes',
  ] as const);
  const hasObject = size === '2 nodes' && random.chance(0.4);
  const fencing = hasObject && random.chance(0.5) ? 'no fence device' : random.pick(FENCING);
  const policy = random.pick([...POLICIES, 'default', 'stop'] as const);
  const features = new Set<Feature>([size, fencing, `no-quorum-policy ${policy}`]);
  if (random.chance(fencing === 'no fence device' ? 0.7 : 0.25)) features.add('watchdog');
  if (fencing !== 'no fence device') features.add('power fencing');
  if (hasObject) features.add('witness object');
  if (hasObject && random.chance(0.4)) features.add('non-atomic store');
  for (const feature of OPTIONAL) if (random.chance(0.45)) features.add(feature);
  return features;
}

function fencingStatements(features: ReadonlySet<Feature>, hosts: readonly string[]): string[] {
  const hostList = `pcmk_host_list="${[...hosts, FOREIGN_MACHINE].join(' ')}" pcmk_host_check=static-list`;
  const device = (id: string, more = '') => `primitive ${id} stonith:fence_sim params ${hostList} ${more}`;
  if (features.has('no fence device')) return ['property fencing-enabled=false'];
  if (features.has('fence device')) return [device('power')];
  const targets = features.has('topology by name') ? hosts.map((host) => `${host}:`) : ['attr:rack=1'];
  return [
    device('pdu-a', 'supply=a'),
    device('pdu-b', 'supply=b'),
    `fencing_topology ${targets.map((target) => `${target} pdu-a,pdu-b`).join(' ')}`,
  ];
}

function configurationOf(features: ReadonlySet<Feature>, hosts: readonly string[]): Configuration {
  const policy = POLICIES.find((each) => features.has(`no-quorum-policy ${each}`));
  const statements = [
    ...hosts.map((host) => `node ${host} attributes rack=1`),
    'property maintenance-mode=false',
    ...(policy === 'default' ? [] : [`property no-quorum-policy=${policy}`]),
    ...(features.has('watchdog') ? [`property fencing-watchdog-timeout=${WATCHDOG_MS}ms`] : []),
    ...(features.has('witness object') ? ['property witness-object=store'] : []),
    // Stickiness prevents rebalancing, so that every stop of a healthy service needs another cause.
    'rsc_defaults resource-stickiness=100 start-retry-interval=10s',
    primitive('store'),
    primitive('web'),
    'order store-then-web Mandatory: store web',
    ...OPTIONAL.flatMap((feature) => (features.has(feature) ? RESOURCES[feature] : [])),
    ...fencingStatements(features, hosts),
  ];
  return readConfiguration(statements.join('\n'));
}

/** Draws a random cluster (size, fencing, options, resources) that has at least the required features. */
export function drawSiteDesign(random: SeededRandom, required: readonly Feature[]): SiteDesign {
  let features = drawFeatures(random);
  while (!required.every((feature) => features.has(feature))) features = drawFeatures(random);
  const size = Number.parseInt(SIZES.find((each) => features.has(each)) ?? '', 10);
  const shape = features.has('witness object') ? 'object' : size === 2 ? 'pair' : 'plain';
  const roles = drawRoles(shape, random, size);
  const hostNames = [...roles.keys()];
  const configuration = configurationOf(features, hostNames);
  const cluster: ClusterDesign = {
    shape,
    roles,
    hostNames,
    linkCount: 1,
    fencing: !features.has('no fence device'),
    options: configuration.options[0]!,
    nodes: configuration.nodes,
    resources: configuration.resources,
    constraints: configuration.constraints,
    resourceDefaults: configuration.resourceDefaults,
    fencingTopology: configuration.fencingTopology,
    exclusive: ['store', 'web', 'vip', 'app', 'vm', 'single', 'worker:0', 'worker:1', TICKET_SERVICE],
    dependencies: new Map(),
  };
  return { features, cluster };
}
