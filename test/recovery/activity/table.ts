import type { ActivityKind } from '@holdfast/simulator';
import type { SetupName } from '../table.ts';

/** A configuration in which `app` starts after `provider`. `other` runs beside them, and `spare` is disabled. */
export interface ActivityConfiguration {
  readonly provider: string;
  readonly statements: readonly string[];
  /** Whether the database's agent sets no promotion score that would suffice. */
  readonly lacksScores?: true;
}

const primitive = (id: string, more = '') =>
  `primitive ${id} ocf:test:${id} params level=0 op monitor interval=5s ${more}`;

const database = (meta: string) => [
  primitive('db', 'op monitor interval=4s role=Promoted'),
  `clone dbs db meta promotable=true ${meta}`,
  primitive('app'),
  'colocation app-with-primary inf: app dbs:Promoted',
  'order primary-first Mandatory: dbs:promote app:start',
];

export const CONFIGURATIONS = {
  database: { provider: 'db', statements: database('notify=true') },
  'pinned-database': {
    provider: 'db',
    lacksScores: true,
    statements: [
      ...database(''),
      ...['n1', 'n2', 'n3'].map(
        (node, at) => `location db-${node} dbs rule role=Promoted ${30 - 10 * at}: #uname eq ${node}`,
      ),
    ],
  },
  'notified-clone': {
    provider: 'store',
    statements: [
      primitive('store'),
      'clone stores store meta notify=true interleave=true',
      primitive('app'),
      'colocation app-with-store inf: app stores',
      'order store-first Mandatory: stores app',
    ],
  },
  group: {
    provider: 'store',
    statements: [primitive('store'), primitive('app'), 'group shop store app meta failure-timeout=20s'],
  },
  guest: {
    provider: 'store',
    statements: [
      primitive('store'),
      'clone stores store meta interleave=true',
      primitive('app', 'meta allow-migrate=true'),
      'order store-first Mandatory: stores app',
    ],
  },
} as const satisfies Record<string, ActivityConfiguration>;

export const BYSTANDERS = [primitive('other'), primitive('spare', 'meta target-role=Stopped')];

/** What happens on the node of `app`. README.md describes each. */
const FAULTS = ['crash', 'power-loss', 'standby'] as const;
/** In these, the other of two nodes has first been lost with its fence device. */
const LONE_FAULTS = ['lone-crash', 'lone-hiccup', 'lone-after-move'] as const;

/** The kind of each activity, and its subject. `own` is the provider. */
export const ACTIVITIES = {
  'own-timeout': ['timeout', 'own'],
  'own-parameter': ['parameter', 'own'],
  'own-cleanup': ['cleanup', 'own'],
  'own-reload': ['reload', 'own'],
  'other-parameter': ['parameter', 'other'],
  'other-cleanup': ['cleanup', 'other'],
  'spare-parameter': ['parameter', 'spare'],
  attribute: ['attribute', 'other'],
} as const satisfies Record<string, readonly [ActivityKind, string]>;

/** `early` and `late`: once, as an agent run of the recovery begins. `steady`: from before the fault until the end. */
const PACES = ['early', 'late', 'steady'] as const;

export interface ActivityCell {
  readonly configuration: keyof typeof CONFIGURATIONS;
  readonly fault: (typeof FAULTS)[number] | (typeof LONE_FAULTS)[number];
  readonly activity: keyof typeof ACTIVITIES;
  readonly pace: (typeof PACES)[number];
}

export function activityNameOf({ configuration, fault, activity, pace }: ActivityCell): string {
  return `activity/${configuration}/${fault}/${activity}/${pace}`;
}

export function isLone({ fault }: Pick<ActivityCell, 'fault'>): boolean {
  return LONE_FAULTS.some((each) => each === fault);
}

export function setupOf(cell: ActivityCell): SetupName {
  return isLone(cell) ? 'two-devices' : 'three-devices';
}

/** Without quorum, a node accepts no change and no cleanup. */
function exists(cell: ActivityCell): boolean {
  if (!isLone(cell)) return true;
  if (cell.fault === 'lone-after-move' && cell.configuration !== 'guest') return false;
  return cell.pace === 'steady' && (cell.activity === 'attribute' || cell.activity === 'own-reload');
}

const keysOf = <T extends object>(table: T) => Object.keys(table) as (keyof T)[];

export const ACTIVITY_CELLS: readonly ActivityCell[] = keysOf(CONFIGURATIONS)
  .flatMap((configuration) =>
    [...FAULTS, ...LONE_FAULTS].flatMap((fault) =>
      keysOf(ACTIVITIES).flatMap((activity) =>
        PACES.map((pace) => ({ configuration, fault, activity, pace })),
      ),
    ),
  )
  .filter(exists);

/**
 * Returns each configuration under each fault with the activities in turn, and the crash of the database's primary with
 * every activity, because that recovery has the most steps.
 */
export function activitySample(): ActivityCell[] {
  const groups = Map.groupBy(ACTIVITY_CELLS, ({ configuration, fault }) => `${configuration} ${fault}`);
  return [...groups].flatMap(([name, cells], at) => {
    if (name === 'database crash') return cells.filter(({ pace }) => pace !== 'late');
    const steady = cells.filter(({ pace }) => pace === 'steady');
    return steady[at % steady.length] ?? [];
  });
}
