import type { InstanceState } from './instance-state.ts';

const PENDING_ROLES = {
  start: 'Starting',
  stop: 'Stopping',
  promote: 'Promoting',
  demote: 'Demoting',
  migrate_to: 'Migrating',
  migrate_from: 'Migrating',
} as const;

/** Fallbacks for clients that know no transitional roles other than `Starting` and `Stopping`. */
const FALLBACK_ROLES = { Promoting: 'Unpromoted', Demoting: 'Promoted', Migrating: 'Started' } as const;

type PlainRole = InstanceState['role'] | 'Starting' | 'Stopping';

/** One instance of a resource that is active or pending on a node. */
export interface InstanceSummary {
  /** Instance id: `web`, or `web:1` in a clone. */
  readonly id: string;
  readonly node: string;
  readonly role: PlainRole | keyof typeof FALLBACK_ROLES;
  readonly failed: boolean;
  readonly degraded?: boolean;
  readonly removed?: boolean;
  readonly blocked?: boolean;
  readonly unmanaged?: boolean;
}

/** A primitive with all its instances, as shown in the status. */
export interface ResourceSummary {
  readonly id: string;
  readonly parents: readonly string[];
  readonly agent: string;
  /** The role of the instances. If they differ, `Promoted` takes precedence. */
  readonly role: PlainRole;
  readonly nodes: readonly string[];
  readonly managed: boolean;
  readonly disabled: boolean;
  readonly failed: boolean;
  readonly blocked: boolean;
  readonly maintenance: boolean;
  /** The instances, under the name that the status report publishes. */
  readonly copies: readonly InstanceSummary[];
  /** Set if the resource is active and should have a promoted instance, but none is promoted or promoting. */
  readonly lacksPromoted?: true;
}

/** Summarizes the instances of a primitive. @param parents ids of its ancestors, outermost first */
export function summarizeResource(
  id: string,
  parents: readonly string[],
  instances: readonly InstanceState[],
): ResourceSummary {
  const summaries = instances.flatMap(summarizeInstance);
  const roles = summaries.map(({ role }) => role);
  // One instance that is starting or stopping must not hide the role of the others.
  const steady = roles.find((role) => role !== 'Starting' && role !== 'Stopping');
  const main = roles.includes('Promoted') ? 'Promoted' : (steady ?? roles[0] ?? 'Stopped');
  const hasPromoted = roles.some((role) => role === 'Promoted' || role === 'Promoting');
  const lacksPromoted =
    summaries.length > 0 && !hasPromoted && instances.some(({ toBePromoted }) => toBePromoted);
  return {
    id,
    parents,
    agent: instances[0]?.agent ?? '',
    role: hasFallbackRole(main) ? FALLBACK_ROLES[main] : main,
    nodes: summaries.map(({ node }) => node),
    managed: instances.every(({ managed }) => managed),
    disabled: instances.length > 0 && instances.every(({ disabled }) => disabled),
    failed: instances.some(({ failed }) => failed),
    blocked: instances.some(({ blocked }) => blocked),
    maintenance: instances.some(({ maintenance }) => maintenance),
    copies: summaries,
    ...(lacksPromoted ? { lacksPromoted } : {}),
  };
}

function hasFallbackRole(role: InstanceSummary['role']): role is keyof typeof FALLBACK_ROLES {
  return Object.hasOwn(FALLBACK_ROLES, role);
}

function hasPendingRole(pending: string | null): pending is keyof typeof PENDING_ROLES {
  return pending !== null && Object.hasOwn(PENDING_ROLES, pending);
}

function summarizeInstance(instance: InstanceState): InstanceSummary[] {
  const { id, node, role, pending, failed, degraded, removed, blocked, managed } = instance;
  const shown: InstanceSummary['role'] = hasPendingRole(pending) ? PENDING_ROLES[pending] : role;
  if (node === null || shown === 'Stopped') return [];
  const special = {
    ...(degraded && { degraded }),
    ...(removed && { removed }),
    ...(blocked && { blocked }),
    ...(!managed && { unmanaged: true }),
  };
  return [{ id, node, role: shown, failed, ...special }];
}
