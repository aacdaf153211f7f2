import { isMajority, type Voter } from '@holdfast/consensus';
import { leansOnWitness } from '../leader/members/voter-list.ts';

/** The facts that determine whether the cluster keeps quorum when a node is lost. */
export interface VoteOutlook {
  readonly voters: readonly Voter[];
  /** The reachable nodes. */
  readonly present: ReadonlySet<string>;
  /**
   * Voters that could create the witness object (rule 19); undefined without one, when a tie needs fencing (rule 9).
   */
  readonly claimants: ReadonlySet<string> | undefined;
  /** The claimants that there would be if the voter list shrank to two. */
  readonly nextClaimants: ReadonlySet<string> | undefined;
  /** Returns true if a node in `by` can power off the given node. */
  readonly isFenceable: (member: string, by: ReadonlySet<string>) => boolean;
}

/** Returns true if the remaining nodes can continue after the loss of a node. */
export function goesOnWithout(outlook: VoteOutlook, member: string): boolean {
  const { claimants, isFenceable } = outlook;
  if (decidesWithout(outlook, member)) return true;
  return claimants === undefined && isTie(outlook) && isFenceable(member, without(outlook.present, member));
}

/** Returns true if the remaining nodes can continue without fencing the lost one: by majority or witness object. */
export function decidesWithout(outlook: VoteOutlook, member: string): boolean {
  const { voters, claimants = new Set() } = outlook;
  const present = without(outlook.present, member);
  if (isMajority(voters, (name) => present.has(name))) return true;
  return isTie(outlook) && [...claimants].some((name) => name !== member);
}

function isTie({ voters, present }: VoteOutlook): boolean {
  return voters.length === 2 && voters.every(({ name }) => present.has(name));
}

/** Returns the scenario after a clean leave. The node gives up its vote if the rest keep a majority (rule 13). */
export function afterLeave(outlook: VoteOutlook, member: string): VoteOutlook {
  const present = without(outlook.present, member);
  const rest = outlook.voters.filter(({ name }) => name !== member);
  const isKept = leansOnWitness(rest) || !isMajority(rest, (name) => present.has(name));
  return isKept ? { ...outlook, present } : { ...outlook, present, ...shrunk(outlook, rest) };
}

/** Returns the scenario after a node was fenced. Only a list of more than three voters shrinks. */
export function afterFencing(outlook: VoteOutlook, member: string): VoteOutlook {
  const present = without(outlook.present, member);
  const rest = outlook.voters.filter(({ name }) => name !== member);
  return outlook.voters.length > 3
    ? { ...outlook, present, ...shrunk(outlook, rest) }
    : { ...outlook, present };
}

/** Returns the voters that can be lost now but not in the scenario `after`, provided that it still has quorum. */
export function boundAfter(now: VoteOutlook, after: VoteOutlook): string[] {
  const isAble = isMajority(after.voters, (name) => after.present.has(name));
  const left = now.voters.map(({ name }) => name).filter((name) => after.present.has(name));
  // A single remaining node can never be lost anyway.
  if (!isAble || left.length < 2) return [];
  return left.filter((name) => goesOnWithout(now, name) && !goesOnWithout(after, name));
}

function shrunk(
  { nextClaimants }: VoteOutlook,
  voters: readonly Voter[],
): Pick<VoteOutlook, 'voters' | 'claimants'> {
  const hasObject = voters.length === 2 && !voters.some(({ witness }) => witness);
  return { voters, claimants: hasObject ? nextClaimants : undefined };
}

function without(names: ReadonlySet<string>, name: string): ReadonlySet<string> {
  return new Set([...names].filter((each) => each !== name));
}
