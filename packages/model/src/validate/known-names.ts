import type { ValueType } from './value-syntax.ts';

/** The names of one scope with the types of their values. */
export type NameTable = ReadonlyMap<string, ValueType>;

const table = (names: Readonly<Record<string, ValueType>>): NameTable => new Map(Object.entries(names));

const ROLES = ['Stopped', 'Started', 'Promoted', 'Unpromoted', 'Master', 'Slave'] as const;

/** Roles a resource may be asked for; `Master` and `Slave` are the old names. */
export const ROLE_VALUES: readonly string[] = ROLES;

/** Values of `on-fail`. */
const ON_FAIL_VALUES: readonly string[] = [
  'ignore',
  'block',
  'stop',
  'restart',
  'standby',
  'fence',
  'restart-container',
  'demote',
];

const COMMON_META: Readonly<Record<string, ValueType>> = {
  priority: 'score',
  'target-role': ROLES,
  'is-managed': 'boolean',
  is_managed: 'boolean',
  maintenance: 'boolean',
  'resource-stickiness': 'score',
  resource_stickiness: 'score',
  requires: ['nothing', 'quorum', 'fencing', 'unfencing'],
  'migration-threshold': 'score',
  'failure-timeout': 'duration',
  /** Ours: what new clusters do where Pacemaker waits for a person, or restarts what is merely slow. */
  'start-retry-interval': 'duration',
  'monitor-retries': 'integer',
  'multiple-active': ['block', 'stop_only', 'stop_start', 'stop_unexpected'],
  multiple_active: ['block', 'stop_only', 'stop_start', 'stop_unexpected'],
  'allow-migrate': 'boolean',
  'allow-unhealthy-nodes': 'boolean',
  'container-attribute-target': 'text',
  critical: 'boolean',
  'remote-node': 'text',
  'remote-port': 'integer',
  'remote-addr': 'text',
  'remote-connect-timeout': 'duration',
  'remote-allow-migrate': 'boolean',
  'restart-type': ['ignore', 'restart'],
  'resource-failure-stickiness': 'score',
  provides: 'text',
  is_template: 'boolean',
};

const CLONE_META: Readonly<Record<string, ValueType>> = {
  'clone-max': 'integer',
  'clone-node-max': 'integer',
  'clone-min': 'integer',
  'globally-unique': 'boolean',
  notify: 'boolean',
  interleave: 'boolean',
  ordered: 'boolean',
  promotable: 'boolean',
  'promoted-max': 'integer',
  'promoted-node-max': 'integer',
  'master-max': 'integer',
  'master-node-max': 'integer',
};

/** Meta attributes that came after version 0.3.0, whose members take any value: see `findErrorsOfProposals`. */
export const LATER_META: Readonly<Record<string, ValueType>> = {
  /** Ours: a resource goes back to a better node only once that was well for so long. */
  'move-back-after': 'duration',
};

/** Meta attributes of a resource and what their values must be (Pacemaker Explained, "Resource Meta-Attributes"). */
export const RESOURCE_META = table({ ...COMMON_META, ...CLONE_META, ...asText(LATER_META) });

/** Attributes of an `op` and meta attributes of an operation. */
export const OPERATION_META = table({
  interval: 'duration',
  timeout: 'duration',
  description: 'text',
  role: ROLES,
  'on-fail': ON_FAIL_VALUES,
  on_fail: ON_FAIL_VALUES,
  enabled: 'boolean',
  disabled: 'boolean',
  'record-pending': 'boolean',
  'start-delay': 'duration',
  'interval-origin': 'text',
  requires: ['nothing', 'quorum', 'fencing', 'unfencing'],
  prereq: ['nothing', 'quorum', 'fencing', 'unfencing'],
});

/** Names that may have any value where a change is applied. */
function asText(names: Readonly<Record<string, ValueType>>): Readonly<Record<string, ValueType>> {
  return Object.fromEntries(Object.keys(names).map((name) => [name, 'text'] as const));
}

/** Attributes of the alerts that need no program of their own, by the path of these. */
export const BUILT_IN_ALERT_ATTRIBUTES: Readonly<Record<string, readonly string[]>> = {
  webhook: ['token', 'proxy'],
  mail: ['server', 'user', 'password', 'from'],
};
/** Their paths. */
export const BUILT_IN_ALERTS: ReadonlySet<string> = new Set(Object.keys(BUILT_IN_ALERT_ATTRIBUTES));
