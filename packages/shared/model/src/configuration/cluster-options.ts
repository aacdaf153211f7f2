import type { ValueType } from '../validate/value-syntax.ts';
import { parseBoolean } from '../values/boolean.ts';
import { parseDurationMs } from '../values/duration.ts';
import { integerOr, scoreOr } from '../values/score.ts';
import { FAILOVER_ALTERNATIVES, type NoEffect, type NoEffects, REMOTE_ALTERNATIVE } from './no-effect.ts';

/** The type of an option's value, its default (null: none, or it depends on the cluster), and what it controls. */
type Definition = readonly [
  type: ValueType,
  byDefault: string | null,
  description: string,
  ...oldNames: string[],
];

/**
 * Options of feature level 2. Every node validates them when it applies a change and must reach the same result,
 * so their types are frozen. Add a new option to `LATER`.
 */
const ORIGINAL = {
  'unsafe-recovery': ['boolean', 'false', 'Recover resources without fencing (safety rule 17)'],
  'unsafe-stop-allowance': ['duration', '300ms', 'Time allowed for the minority side to stop resources'],
  'no-quorum-delay': ['duration', null, 'Delay before a node without quorum stops resources'],
  'no-quorum-policy': [
    ['ignore', 'freeze', 'stop', 'demote', 'suicide', 'fence'],
    null,
    'Reaction to quorum loss',
  ],
  'fencing-enabled': ['boolean', 'true', 'Fence a lost node before recovery', 'stonith-enabled'],
  'fencing-action': [['reboot', 'off', 'poweroff'], 'reboot', 'How a node is fenced', 'stonith-action'],
  'fencing-timeout': ['positive-duration', '60s', 'Timeout of a fence agent', 'stonith-timeout'],
  'fencing-max-attempts': ['integer', '10', 'Failures before retries slow down', 'stonith-max-attempts'],
  'fencing-watchdog-timeout': ['duration', '0', 'Timeout of the watchdog', 'stonith-watchdog-timeout'],
  'startup-fencing': ['boolean', 'true', 'Fence nodes that were never seen'],
  'concurrent-fencing': ['boolean', 'true', 'Fence several nodes at once'],
  'priority-fencing-delay': ['positive-duration', '0', 'Delay before fencing the higher-priority node'],
  'fence-reaction': [['stop', 'panic'], 'stop', 'Reaction of a node to its own fencing', 'fencing-reaction'],
  'fence-remote-without-quorum': ['boolean', 'false', 'Fence remote nodes without quorum'],
  'have-watchdog': ['boolean', null, 'Set by the cluster when it has a watchdog'],
  'enable-acl': ['boolean', 'false', 'Enforce ACLs'],
  'symmetric-cluster': ['boolean', 'true', 'Allow resources on every node unless they are banned'],
  'placement-strategy': [
    ['default', 'utilization', 'minimal', 'balanced'],
    'default',
    'Use of node utilization',
  ],
  'maintenance-mode': ['boolean', 'false', 'Neither manage resources nor fence nodes'],
  'stop-all-resources': ['boolean', 'false', 'Stop every resource'],
  'start-failure-is-fatal': ['boolean', 'true', 'Ban a resource from a node after one failed start'],
  'shutdown-lock': ['boolean', 'false', 'Lock resources to a node that shuts down cleanly'],
  'shutdown-lock-limit': ['positive-duration', '0', 'Lifetime of a shutdown lock'],
  'node-health-strategy': [
    ['none', 'migrate-on-red', 'only-green', 'progressive', 'custom'],
    'none',
    'Effect of node health on placement',
  ],
  'node-health-base': ['score', '0', 'Health score added to every node'],
  'node-health-green': ['score', '0', 'Score of the health value green'],
  'node-health-yellow': ['score', '0', 'Score of the health value yellow'],
  'node-health-red': ['score', '-INFINITY', 'Score of the health value red'],
  'enable-startup-probes': ['boolean', 'true', 'Probe every resource on a node that starts'],
  'stop-removed-resources': ['boolean', 'true', 'Stop resources that were removed', 'stop-orphan-resources'],
  'cancel-removed-actions': ['boolean', 'true', 'Cancel monitors that were removed', 'stop-orphan-actions'],
  'remove-after-stop': ['boolean', 'false', 'Delete the history of a resource after its stop'],
  'node-pending-timeout': ['duration', '0', 'Time before a node stuck in joining is fenced'],
  'batch-limit': ['integer', '0', 'Concurrent actions in the cluster'],
  'migration-limit': ['integer', '-1', 'Concurrent live migrations per node'],
  'node-action-limit': ['integer', null, 'Concurrent actions per node'],
  'cluster-delay': ['positive-duration', '60s', 'Network allowance added to the timeout of an action'],
  'cluster-recheck-interval': ['duration', '15min', 'Maximum time between two transitions'],
  'cluster-name': ['text', null, 'Value of #cluster-name in rules'],
  'dc-version': ['text', null, 'Recorded by Pacemaker'],
  'cluster-infrastructure': ['text', null, 'Recorded by Pacemaker'],
  'last-lrm-refresh': ['text', null, "Recorded by Pacemaker's tools"],
} as const satisfies Record<string, Definition>;

/** The kinds of watchdogs, from the one that proves most to the one that proves least. */
export const WATCHDOG_KINDS = ['hardware', 'emulated', 'softdog'] as const;
export type WatchdogKind = (typeof WATCHDOG_KINDS)[number];

/** Options added after feature level 2. Nodes of that level accept any value for them: see `findProposalErrors`. */
const LATER = {
  'deletion-protection': ['boolean', 'false', 'Require consent to delete what runs, fences or alerts'],
  'early-warning-health': ['boolean', 'false', 'Count early warnings as node health'],
  'fencing-watchdog': [WATCHDOG_KINDS, null, 'Weakest kind of watchdog that a node finds and arms'],
  'incident-delay': [
    'duration',
    '10s',
    'Time before an outage opens an incident, and before one is resolved',
  ],
  'incident-warning-delay': ['duration', '5min', 'Time before a lesser problem opens an incident'],
  'incident-maintenance-delay': ['duration', '1h', 'Time before maintenance mode opens an incident'],
  'maintenance-until': ['text', null, 'Time at which the cluster turns maintenance-mode off'],
  'witness-object': ['text', null, 'Location of the S3 tiebreaker (safety rule 19)'],
  'witness-object-key-id': ['text', null, 'Access key id for the object store'],
  'witness-object-secret': ['text', null, 'Secret access key for the object store'],
} as const satisfies Record<string, Definition>;

/** Pacemaker's tuning options and obsolete options. Their types are frozen like those of `ORIGINAL`. */
const TUNING = {
  'load-threshold': ['text', null, 'Load at which Pacemaker throttles'],
  'dc-deadtime': ['duration', null, 'Time to wait for a leader at startup'],
  'election-timeout': ['duration', null, 'Timeout of an election'],
  'shutdown-escalation': ['duration', null, 'Timeout of a shutdown'],
  'join-integration-timeout': ['duration', null, 'Timeout of a join', 'crmd-integration-timeout'],
  'join-finalization-timeout': ['duration', null, 'Timeout of a join', 'crmd-finalization-timeout'],
  'transition-delay': ['duration', null, 'Delay before a transition', 'crmd-transition-delay'],
  'cluster-ipc-limit': ['integer', null, 'Length of IPC queues'],
  'pe-error-series-max': ['integer', null, 'Saved scheduler inputs with errors'],
  'pe-warn-series-max': ['integer', null, 'Saved scheduler inputs with warnings'],
  'pe-input-series-max': ['integer', null, 'Other saved scheduler inputs'],
  'default-resource-stickiness': ['score', null, 'Replaced by rsc_defaults'],
  'default-action-timeout': ['duration', null, 'Replaced by op_defaults'],
  'default-migration-threshold': ['score', null, 'Replaced by rsc_defaults'],
  'default-resource-failure-stickiness': ['score', null, 'Removed from Pacemaker'],
  'is-managed-default': ['boolean', null, 'Replaced by rsc_defaults'],
  'expected-quorum-votes': ['integer', null, 'Replaced by the voter list'],
} as const satisfies Record<string, Definition>;

const TABLE = { ...ORIGINAL, ...LATER, ...TUNING };
const ROWS: readonly (readonly [string, Definition])[] = Object.entries(TABLE);

/** The current name of a cluster option. */
export type OptionName = keyof typeof TABLE;

/** The names of the options that have a value of type `T` even when they are not set. */
type OptionOf<T> = { [N in OptionName]: OptionValue<N> extends T ? N : never }[OptionName];

type Parsed<T> = T extends readonly (infer Word)[]
  ? Word
  : T extends 'boolean'
    ? boolean
    : T extends 'text'
      ? string
      : number;

/** The parsed value of an option. Durations are milliseconds. Only an option without a default can be undefined. */
export type OptionValue<N extends OptionName> =
  Parsed<(typeof TABLE)[N][0]> | ((typeof TABLE)[N][1] extends null ? undefined : never);

/** Parses the configured value of an option. Returns the default if the value is absent or invalid. */
export function optionValue<N extends OptionName>(name: N, text: string | undefined): OptionValue<N> {
  const [type, byDefault]: Definition = TABLE[name];
  return (parse(type, text) ?? parse(type, byDefault ?? undefined)) as OptionValue<N>;
}

function parse(type: ValueType, text: string | undefined): boolean | number | string | undefined {
  if (text === undefined) return undefined;
  if (typeof type !== 'string') return type.find((word) => word === text.trim().toLowerCase());
  if (type === 'boolean') return parseBoolean(text);
  if (type === 'duration' || type === 'positive-duration') return parseDurationMs(text);
  if (type !== 'score' && type !== 'integer') return text;
  const value = (type === 'score' ? scoreOr : integerOr)(text, Number.NaN);
  return Number.isNaN(value) ? undefined : value;
}

/** The defaults as an operator would write them, by current name. */
export const OPTION_DEFAULTS = Object.fromEntries(
  ROWS.flatMap(([name, [, byDefault]]) => (byDefault === null ? [] : [[name, byDefault]])),
) as Readonly<Record<OptionOf<boolean | number | string>, string> & Record<string, string | undefined>>;

/** The current name of each option by its old names. */
export const RENAMED_OPTIONS: ReadonlyMap<string, string> = new Map(
  ROWS.flatMap(([name, [, , , ...oldNames]]) => oldNames.map((old) => [old, name])),
);

/** Maps an old name of a cluster option to the current one, and any other name to itself. */
export function currentOptionName(name: string): string {
  return RENAMED_OPTIONS.get(name) ?? name;
}

/** The type of each option by current name, and by two old names that were released as options of their own. */
export const CLUSTER_OPTIONS: ReadonlyMap<string, ValueType> = new Map([
  ...ROWS.map(([name, [type]]) => [name, type] as const),
  ['stop-orphan-resources', 'boolean'],
  ['stop-orphan-actions', 'boolean'],
]);

/** The types of the options that are validated only when a change is proposed. */
export const PROPOSAL_CHECKED_OPTIONS = new Map([...CLUSTER_OPTIONS].filter(([name]) => name in LATER));

/** The option types that are validated when a change is applied. Options in `LATER` accept any string. */
export const APPLIED_OPTIONS: ReadonlyMap<string, ValueType> = new Map(
  [...CLUSTER_OPTIONS].map(([name, type]) => [name, name in LATER ? 'text' : type]),
);

const INFORMATION: NoEffect = { advice: 'it is internal to Pacemaker', isInformation: true };
const DETECTION: NoEffect = { advice: 'elections follow the detection timeout; use holdfast cluster timing' };
const JOIN: NoEffect = { advice: 'a join is retried until it succeeds; remove it' };
const SERIES: NoEffect = { advice: 'the history keeps the inputs of transitions; see holdfast history' };

/** The options that have no effect on a running cluster, or that have such values. */
export const INEFFECTIVE_OPTIONS: NoEffects = {
  'dc-version': INFORMATION,
  'cluster-infrastructure': INFORMATION,
  'last-lrm-refresh': INFORMATION,
  'have-watchdog': INFORMATION,
  'no-quorum-policy': {
    only: ['ignore'],
    advice: `nothing starts without quorum by default; to fail over, ${FAILOVER_ALTERNATIVES}`,
  },
  'startup-fencing': {
    implied: 'true',
    advice:
      'an absent node is fenced unless it left cleanly; stop the cluster with holdfast cluster stop --all',
  },
  'node-pending-timeout': {
    implied: '0',
    advice: 'a node that does not finish joining runs nothing; fence it with holdfast node fence',
  },
  'fence-remote-without-quorum': {
    implied: 'false',
    advice: `remote nodes are not supported; ${REMOTE_ALTERNATIVE}`,
  },
  'load-threshold': { advice: 'Holdfast does not throttle by load; use node-action-limit' },
  'dc-deadtime': DETECTION,
  'election-timeout': DETECTION,
  'shutdown-escalation': { advice: 'use the node setting stopTimeoutMs' },
  'join-integration-timeout': JOIN,
  'join-finalization-timeout': JOIN,
  'transition-delay': { implied: '0', advice: 'dampen node attributes instead, with attrd_updater --delay' },
  'cluster-ipc-limit': { advice: 'queues have fixed limits; remove it' },
  'pe-error-series-max': SERIES,
  'pe-warn-series-max': SERIES,
  'pe-input-series-max': SERIES,
  'default-resource-stickiness': { advice: 'use resource-stickiness in rsc_defaults' },
  'default-action-timeout': { advice: 'use timeout in op_defaults' },
  'default-migration-threshold': { advice: 'use migration-threshold in rsc_defaults' },
  'default-resource-failure-stickiness': { advice: 'use migration-threshold in rsc_defaults' },
  'is-managed-default': { advice: 'use is-managed in rsc_defaults' },
  'expected-quorum-votes': { advice: 'the votes follow from the voter list; remove it' },
} satisfies Partial<Record<OptionName, NoEffect>>;

/** Options that are read without a clock, because all nodes must agree on them or no node core reads them. */
export const OPTIONS_WITHOUT_DATE_RULES: ReadonlySet<string> = new Set<OptionName>([
  'unsafe-recovery',
  'no-quorum-delay',
  'enable-acl',
  'deletion-protection',
  'early-warning-health',
  'fencing-watchdog',
  'incident-delay',
  'incident-warning-delay',
  'incident-maintenance-delay',
  'maintenance-until',
]);
