import { assert } from '@holdfast/ports';

/** A voting member (rules 1 and 12). */
export interface Voter {
  readonly name: string;
  /** Always 1. The field is part of the stored member lists and of messages. */
  readonly weight: number;
  /** Whether the voter is a witness: it has the whole log but never runs resources or stays leader (rule 12). */
  readonly witness: boolean;
}

/**
 * A tiebreaker: an object in an external object store that can be created only once (rule 19). When two voters are
 * partitioned, the one that creates it may continue alone.
 */
export interface WitnessObject {
  /** Address of the object store; opaque to this package. */
  readonly store: string;
  /** A unique name that is never reused, by this or any other cluster. */
  readonly name: string;
  /** The two voters, each of which has a marker next to the witness object. Absent at feature level 6. */
  readonly voters?: readonly string[];
}

/** The Raft member list (cluster configuration): voters and learners. Names are unique across both. */
export interface Members {
  /** Sorted by name. */
  readonly voters: readonly Voter[];
  /** Non-voting members, sorted: new members that are catching up, and nodes that only run resources. */
  readonly learners: readonly string[];
  /** The tiebreaker for exactly these voters. If absent, only fencing breaks a tie (rule 9). */
  readonly object?: WitnessObject;
}

/** Creates a voter, which by default is not a witness. */
export function voter(name: string, witness = false): Voter {
  return { name, weight: 1, witness };
}

/**
 * Builds a member list in canonical order, so that equal lists serialize identically.
 *
 * @throws AssertionFailure if a weight is not 1 or a name is repeated
 */
export function makeNodes(
  voters: readonly Voter[],
  learners: readonly string[] = [],
  object?: WitnessObject,
): Members {
  const names = new Set<string>();
  for (const { name, weight } of voters) {
    assert(weight === 1, 'a voter must have exactly one vote', { name, weight });
    assert(!names.has(name), 'a node must be listed only once', { name });
    names.add(name);
  }
  for (const name of learners) {
    assert(!names.has(name), 'a node must be listed only once', { name });
    names.add(name);
  }
  return {
    voters: [...voters].sort((left, right) => (left.name < right.name ? -1 : 1)),
    learners: [...learners].sort(),
    ...(object === undefined ? {} : { object }),
  };
}

/** Returns the voter with the given name, or undefined if there is none. */
export function findVoter(members: Members, name: string): Voter | undefined {
  for (const candidate of members.voters) if (candidate.name === name) return candidate;
  return undefined;
}
