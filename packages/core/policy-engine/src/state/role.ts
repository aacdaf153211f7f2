/**
 * Resource roles, from lowest to highest. Roles can be compared numerically.
 *
 * Conventions of src/state (read this first)
 * - These types are the working state of one scheduler run. `unpackCluster` builds it, the stages
 *   (node-criteria, internal-constraints, assign, actions, orderings, graph) mutate it, and the
 *   formatters read it. No state outlives a run or is shared between runs.
 * - Nodes have a dense `index`, and all per-node data is an array by that index (see `NodeTable`).
 *   The node list, including guest and remote nodes, is complete once resources are unpacked.
 * - Scores are integers within +-1,000,000 (`INFINITY_SCORE`). A node absent from a `NodeTable` differs
 *   from one at -INFINITY. Opt-in clusters and group members rely on the difference.
 * - Every resource is a `ResourceInstance`. `kind` determines whether `clone` or `bundle` is set.
 *   `children` are group members, clone instances, or a bundle's implicit resources by replica.
 * - `id` names the instance (`web:1`), and `historyId` is its name in operation histories (`web`).
 * - Actions and orderings use bit flags (`ActionFlag`, `OrderFlag`), so changes are cheap to detect.
 * - A status display ("Current cluster status") needs only `unpackCluster`. After
 *   `computeTransition` the same objects also hold the decisions (`assignedTo`, `nextRole`,
 *   `actions`).
 * - Creation order matters: lists and ids preserve it. No iteration depends on hash or locale order.
 */
export const Role = { unknown: 0, stopped: 1, started: 2, unpromoted: 3, promoted: 4 } as const;

export type Role = (typeof Role)[keyof typeof Role];

const NAMES = ['Unknown', 'Stopped', 'Started', 'Unpromoted', 'Promoted'] as const;

export type RoleName = (typeof NAMES)[number];

/** Returns the role name printed in status and summaries: `Started`, `Promoted`, ... */
export function roleName(role: Role): RoleName {
  return NAMES[role];
}

/** Parses a role, accepting the legacy names `Master` and `Slave`. Invalid input gives `Role.unknown`. */
export function parseRole(text: string | undefined): Role {
  switch (text?.toLowerCase()) {
    case 'stopped':
      return Role.stopped;
    case 'started':
      return Role.started;
    case 'unpromoted':
    case 'slave':
      return Role.unpromoted;
    case 'promoted':
    case 'master':
      return Role.promoted;
    default:
      return Role.unknown;
  }
}
