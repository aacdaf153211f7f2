import { GUARANTEE, GUARANTEES } from '../configuration/guarantee.ts';
import { type NoEffect, type NoEffects, REMOTE_ALTERNATIVE } from '../configuration/no-effect.ts';
import type { ValueType } from './value-syntax.ts';

/** The known attribute names of one scope, mapped to the types of their values. */
export type NameTable = ReadonlyMap<string, ValueType>;

const table = (names: Readonly<Record<string, ValueType>>): NameTable => new Map(Object.entries(names));

const ROLES = ['Stopped', 'Started', 'Promoted', 'Unpromoted', 'Master', 'Slave'] as const;

/** Valid role names. `Master` and `Slave` are deprecated aliases. */
export const ROLE_VALUES: readonly string[] = ROLES;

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
  'maintenance-until': 'text',
  'resource-stickiness': 'score',
  resource_stickiness: 'score',
  requires: ['nothing', 'quorum', 'fencing', 'unfencing'],
  'migration-threshold': 'score',
  'failure-timeout': 'duration',
  /** Holdfast extensions: retry a failed start or a slow monitor, where Pacemaker waits for an operator or restarts. */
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
  /** Holdfast extension: the paths that must have the same content on all nodes. */
  'same-files': 'text',
  /** Holdfast extension, a boolean. Its type is `text`, because a stored entry may have any value. */
  'node-local': 'text',
  /** Holdfast extension, a boolean. Its type is `text` for the same reason. */
  'unfenced-promotion': 'text',
  /** A boolean for groups. Its type is frozen as `text`, because a stored entry may have any value. */
  collocated: 'text',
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

/** Meta attributes added after feature level 2. A stored entry may have any value: see `findProposalErrors`. */
export const PROPOSAL_CHECKED_META: Readonly<Record<string, ValueType>> = {
  /** Holdfast extension: how long a preferred node must be healthy before a resource fails back to it. */
  'move-back-after': 'duration',
  [GUARANTEE]: GUARANTEES,
  /** Holdfast extension: the data of a Redis resource may be lost. */
  'cache-only': 'boolean',
};

/** Resource meta attributes and their value types (Pacemaker Explained, "Resource Meta-Attributes"). */
export const RESOURCE_META = table({ ...COMMON_META, ...CLONE_META, ...asText(PROPOSAL_CHECKED_META) });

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

const GUEST: NoEffect = { advice: `guest nodes are not supported; ${REMOTE_ALTERNATIVE}` };

/** The meta attributes that have no effect on a running cluster, or that have such values. */
export const INEFFECTIVE_META: NoEffects = {
  requires: {
    only: ['nothing', 'quorum'],
    advice:
      'nothing starts without quorum, and a resource that must not run twice also waits for fencing; use ' +
      'requires=fencing, clone the resource, or set guarantee=availability on an address or stateless service',
  },
  'container-attribute-target': { advice: 'agents always run on the host and use its attributes; remove it' },
  'remote-node': GUEST,
  'remote-addr': GUEST,
  'remote-port': GUEST,
  'remote-connect-timeout': GUEST,
  'remote-allow-migrate': GUEST,
  is_managed: { advice: 'use is-managed' },
  is_template: { implied: 'false', advice: 'use rsc_template' },
  multiple_active: { advice: 'use multiple-active' },
  resource_stickiness: { advice: 'use resource-stickiness' },
  'resource-failure-stickiness': { advice: 'use migration-threshold' },
  'restart-type': { implied: 'ignore', advice: 'use a mandatory order constraint' },
};

/** The operation attributes that have no effect on a running cluster, or that have such values. */
export const INEFFECTIVE_OPERATION_META: NoEffects = {
  description: { advice: 'it is a comment', isInformation: true },
  'on-fail': { only: ['restart-container'], advice: 'guest nodes are not supported; use on-fail=restart' },
  'record-pending': { implied: 'true', advice: 'the status always shows pending operations; remove it' },
  disabled: { implied: 'false', advice: 'use enabled=false' },
  on_fail: { advice: 'use on-fail' },
  prereq: { advice: 'use the meta attribute requires of the resource' },
  requires: { advice: 'use the meta attribute requires of the resource' },
};

const IN_OPERATION = 'it is ignored in op_defaults and op_meta; write it directly in the op';

/** The operation attributes that take effect only as attributes of the `op` itself, as in Pacemaker. */
export const INEFFECTIVE_IN_BLOCKS: NoEffects = {
  interval: { implied: '0', advice: IN_OPERATION },
  enabled: { implied: 'true', advice: IN_OPERATION },
  role: { implied: 'started', advice: IN_OPERATION },
};

/** Gives each name the unrestricted type `text`, so that any value is accepted when a change is applied. */
function asText(names: Readonly<Record<string, ValueType>>): Readonly<Record<string, ValueType>> {
  return Object.fromEntries(Object.keys(names).map((name) => [name, 'text'] as const));
}

/** The attributes of each built-in alert agent, keyed by the alert's `path`. */
export const BUILT_IN_ALERT_ATTRIBUTES: Readonly<Record<string, readonly string[]>> = {
  webhook: ['token', 'proxy'],
  mail: ['server', 'user', 'password', 'from'],
  slack: ['token', 'proxy'],
  alertmanager: ['token', 'proxy'],
  // The routing key is named `token`, so that its value is hidden.
  pagerduty: ['token', 'proxy'],
};
/** The `path` values that select a built-in alert agent. */
export const BUILT_IN_ALERTS: ReadonlySet<string> = new Set(Object.keys(BUILT_IN_ALERT_ATTRIBUTES));
