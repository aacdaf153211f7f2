import { readConfiguration } from '@holdfast/formats';
import type { Configuration } from '@holdfast/model';
import { DEFAULT_TIMING, SILENCE_TOLERANCE_MS, timingFor } from '@holdfast/protocol';
import type { ClusterDesign, ClusterTiming } from '../workload/cluster-design.ts';
import { drawRoles } from '../workload/cluster-shape.ts';
import { DATABASE, PROMOTED_DATABASE, withDlm } from '../workload/extras.ts';
import { SWITCHING_AGENT } from '../world/fence-device.ts';
import type { SeededRandom } from '../world/random.ts';
import { spellConfiguration } from './spelling.ts';

export const SIZES = ['2 nodes', '3 nodes', '5 nodes'] as const;
const FENCING = ['fence device', 'topology by name', 'topology by attribute', 'no fence device'] as const;
const POLICIES = ['default', 'stop', 'freeze', 'demote', 'ignore', 'fence'] as const;
const OPTIONAL = ['group', 'migratable', 'promotable', 'clone-max=1', 'unique clone', 'ticket'] as const;
const RARE = ['clone-max=2', 'cloned group'] as const;
/** Features that modify another feature, which they need. */
const VARIANTS = [
  ['promoted-max=2', 'promotable'],
  ['clone with ticket', 'ticket'],
  ['short watchdog', 'watchdog'],
  ['on-fail=fence', 'watchdog only'],
] as const;

/** Everything that a drawn configuration may contain. */
export const FEATURES = [
  ...SIZES,
  ...FENCING,
  'power fencing',
  'watchdog',
  'watchdog only',
  'no fencing',
  'slow timing',
  'unequal timing',
  'spelled',
  'witness object',
  'non-atomic store',
  ...POLICIES.map((policy) => `no-quorum-policy ${policy}` as const),
  ...OPTIONAL,
  ...RARE,
  ...VARIANTS.map(([variant]) => variant),
] as const;

export type Feature = (typeof FEATURES)[number];

export const TICKET = 'main';
export const TICKET_SERVICE = 'billing';
/** A machine that the fence devices control but that is not a cluster node. */
export const FOREIGN_MACHINE = 'far';
export const WATCHDOG_MS = 3000;
/** Shorter than an election with `SLOW_DETECTION_MS`. */
const SHORT_WATCHDOG_MS = 1000;
export const SLOW_DETECTION_MS = 5000;
export const MONITOR_MS = 5000;

/** Each service's dependency, through an order constraint or a group. */
export const DEPENDENCIES: ReadonlyMap<string, string> = new Map([
  ['web', 'store'],
  ['app', 'vip'],
  ['share', 'mount'],
]);
export const GROUPS = [
  ['vip', 'app'],
  ['mount', 'share'],
];

/** The cluster of one operator run. */
export interface SiteDesign {
  readonly features: ReadonlySet<Feature>;
  readonly cluster: ClusterDesign;
  /** The intended configuration, of which `cluster` may have another spelling. */
  readonly plain: Configuration;
}

function primitive(id: string, more = ''): string {
  const timeouts = 'op start timeout=20s op stop timeout=10s';
  return `primitive ${id} ocf:pacemaker:Dummy params state=${id} op monitor interval=${MONITOR_MS}ms ${timeouts} ${more}`;
}

function resourceStatements(features: ReadonlySet<Feature>): string[] {
  const store = primitive('store', 'meta priority=5');
  const optional: Partial<Record<Feature, readonly string[]>> = {
    group: [primitive('vip'), primitive('app'), 'group shop vip app meta priority=2'],
    migratable: [primitive('vm', 'meta allow-migrate=true')],
    promotable: [
      primitive(DATABASE, 'op monitor interval=4s role=Promoted').replace('Dummy', 'Stateful'),
      `clone databases ${DATABASE} meta promotable=true interleave=true promoted-max=${promotedMax(features)}`,
    ],
    'clone-max=1': [primitive('single'), 'clone singles single meta clone-max=1'],
    'clone-max=2': [primitive('twin'), 'clone twins twin meta clone-max=2'],
    'cloned group': [primitive('mount'), primitive('share'), 'group nas mount share', 'clone filers nas'],
    'unique clone': [
      primitive('worker'),
      'clone workers worker meta globally-unique=true clone-max=2 clone-node-max=2',
    ],
    'clone with ticket': [`clone billers ${TICKET_SERVICE}`],
    ticket: [
      primitive(TICKET_SERVICE),
      `rsc_ticket needs-ticket ${TICKET}: ${features.has('clone with ticket') ? 'billers' : TICKET_SERVICE} loss-policy=stop`,
    ],
  };
  return [
    features.has('on-fail=fence') ? store.replace('op monitor', 'op monitor on-fail=fence') : store,
    primitive('web'),
    'order store-then-web Mandatory: store web',
    ...[...features].flatMap((feature) => optional[feature] ?? []),
  ];
}

function promotedMax(features: ReadonlySet<Feature>): number {
  return features.has('promoted-max=2') ? 2 : 1;
}

/** Draws the timing of one node in a cluster with unequal timing. */
export function drawTiming(random: SeededRandom): ClusterTiming {
  return { ...DEFAULT_TIMING, detectionTimeoutMs: random.pick([800, 1000, SLOW_DETECTION_MS]) };
}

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
  const fencing = random.chance(hasObject ? 0.5 : 0.15) ? 'no fence device' : random.pick(FENCING);
  const policy = random.pick([...POLICIES, 'default', 'stop'] as const);
  const features = new Set<Feature>([size, fencing, `no-quorum-policy ${policy}`]);
  if (random.chance(fencing === 'no fence device' ? 0.7 : 0.25)) features.add('watchdog');
  if (fencing !== 'no fence device') features.add('power fencing');
  else if (!features.has('watchdog')) features.add('no fencing');
  else if (random.chance(0.8)) features.add('watchdog only');
  if (hasObject) features.add('witness object');
  if (hasObject && random.chance(0.4)) features.add('non-atomic store');
  for (const feature of OPTIONAL) if (random.chance(0.45)) features.add(feature);
  for (const feature of RARE) if (random.chance(0.2)) features.add(feature);
  for (const [variant, base] of VARIANTS) if (features.has(base) && random.chance(0.5)) features.add(variant);
  if (random.chance(features.has('short watchdog') ? 0.8 : 0.1))
    features.add(random.pick(['slow timing', 'unequal timing'] as const));
  if (random.chance(0.6)) features.add('spelled');
  return features;
}

function fencingStatements(features: ReadonlySet<Feature>, hosts: readonly string[]): string[] {
  const hostList = `pcmk_host_list="${[...hosts, FOREIGN_MACHINE].join(' ')}" pcmk_host_check=static-list`;
  const device = (id: string, more = '') =>
    `primitive ${id} stonith:fence_sim meta provides=power params ${hostList} ${more}`;
  if (features.has('watchdog only')) return [];
  if (features.has('no fence device')) return ['property fencing-enabled=false'];
  if (features.has('fence device')) return [device('power').replace('fence_sim', SWITCHING_AGENT)];
  const targets = features.has('topology by name') ? hosts.map((host) => `${host}:`) : ['attr:rack=1'];
  return [
    device('pdu-a', 'supply=a'),
    device('pdu-b', 'supply=b'),
    `fencing_topology ${targets.map((target) => `${target} pdu-a,pdu-b`).join(' ')}`,
  ];
}

function configurationOf(features: ReadonlySet<Feature>, hosts: readonly string[]): Configuration {
  const policy = POLICIES.find((each) => features.has(`no-quorum-policy ${each}`));
  const watchdogMs = features.has('short watchdog') ? SHORT_WATCHDOG_MS : WATCHDOG_MS;
  const statements = [
    ...hosts.map((host) => `node ${host} attributes rack=1`),
    'property maintenance-mode=false',
    ...(policy === 'default' ? [] : [`property no-quorum-policy=${policy}`]),
    ...(features.has('watchdog') ? [`property fencing-watchdog-timeout=${watchdogMs}ms`] : []),
    ...(features.has('witness object') ? ['property witness-object=store'] : []),
    // Stickiness prevents rebalancing, so that every stop of a healthy service needs another cause.
    'rsc_defaults resource-stickiness=100 start-retry-interval=10s',
    ...resourceStatements(features),
    ...fencingStatements(features, hosts),
  ];
  return readConfiguration(statements.join('\n'));
}

/** Returns the parts of a cluster design that hold a configuration. */
export function configuredWith(configuration: Configuration) {
  const { options, nodes, templates, resources, constraints, resourceDefaults, fencingTopology } =
    configuration;
  const sets = { options: options[0]!, moreOptions: options.slice(1) };
  return { ...sets, nodes, templates, resources, constraints, resourceDefaults, fencingTopology };
}

/** Draws a random cluster (size, fencing, options, resources) that has at least the required features. */
export function drawSiteDesign(random: SeededRandom, required: readonly Feature[], dlm = false): SiteDesign {
  let features = drawFeatures(random);
  while (!required.every((feature) => features.has(feature))) features = drawFeatures(random);
  const size = Number.parseInt(SIZES.find((each) => features.has(each)) ?? '', 10);
  const shape = features.has('witness object') ? 'object' : size === 2 ? 'pair' : 'plain';
  const roles = drawRoles(shape, random, size);
  const hostNames = [...roles.keys()];
  const drawn = configurationOf(features, hostNames);
  const plain = dlm ? withDlm(drawn) : drawn;
  const configuration = features.has('spelled') ? spellConfiguration(plain, random) : plain;
  const exclusive = ['store', 'web', 'vip', 'app', 'vm', 'single', 'worker:0', 'worker:1'];
  const cluster: ClusterDesign = {
    shape,
    roles,
    hostNames,
    linkCount: 1,
    toleranceMs: SILENCE_TOLERANCE_MS.initial,
    isUnordered: false,
    ...(features.has('slow timing') ? { timing: timingFor(SLOW_DETECTION_MS) } : {}),
    fencing: !features.has('no fence device'),
    ...configuredWith(configuration),
    exclusive: features.has('clone with ticket') ? exclusive : [...exclusive, TICKET_SERVICE],
    limits: new Map([
      ['twin', 2],
      [PROMOTED_DATABASE, promotedMax(features)],
    ]),
    dependencies: new Map(),
  };
  return { features, cluster, plain };
}
