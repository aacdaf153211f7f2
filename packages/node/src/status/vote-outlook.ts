import { isMajority, type Voter } from '@holdfast/consensus';
import { leansOnWitness } from '../leader/members/voter-list.ts';

/** Facts by which members can go on without others, or not. */
export interface VoteOutlook {
  readonly voters: readonly Voter[];
  /** Members in contact. */
  readonly present: ReadonlySet<string>;
  /** Voters that could create the witness object (rule 19); undefined: none, so that a tie needs a proof (rule 9). */
  readonly claimants: ReadonlySet<string> | undefined;
  /** Those that the list would have if it had two voters. */
  readonly nextClaimants: ReadonlySet<string> | undefined;
  /** True if one of these members can have another one powered off. */
  readonly isFenceable: (member: string, by: ReadonlySet<string>) => boolean;
}

/** True if the others can decide once a member is lost. */
export function goesOnWithout(outlook: VoteOutlook, member: string): boolean {
  const { claimants, isFenceable } = outlook;
  if (decidesWithout(outlook, member)) return true;
  return claimants === undefined && isTie(outlook) && isFenceable(member, without(outlook.present, member));
}

/** The same without a proof that the member is off: by votes, or by the witness object. */
export function decidesWithout(outlook: VoteOutlook, member: string): boolean {
  const { voters, claimants = new Set() } = outlook;
  const present = without(outlook.present, member);
  if (isMajority(voters, (name) => present.has(name))) return true;
  return isTie(outlook) && [...claimants].some((name) => name !== member);
}

function isTie({ voters, present }: VoteOutlook): boolean {
  return voters.length === 2 && voters.every(({ name }) => present.has(name));
}

/** Outlook once a member has left by itself: its vote goes with it, if the others can decide without (rule 13). */
export function afterLeave(outlook: VoteOutlook, member: string): VoteOutlook {
  const present = without(outlook.present, member);
  const rest = outlook.voters.filter(({ name }) => name !== member);
  const isKept = leansOnWitness(rest) || !isMajority(rest, (name) => present.has(name));
  return isKept ? { ...outlook, present } : { ...outlook, present, ...shrunk(outlook, rest) };
}

/** Outlook once a member was fenced: only a list of more than three gets shorter. */
export function afterFencing(outlook: VoteOutlook, member: string): VoteOutlook {
  const present = without(outlook.present, member);
  const rest = outlook.voters.filter(({ name }) => name !== member);
  return outlook.voters.length > 3
    ? { ...outlook, present, ...shrunk(outlook, rest) }
    : { ...outlook, present };
}

/** Voters that can be lost now, and could not after a step that leaves the others able to decide. */
export function boundAfter(now: VoteOutlook, after: VoteOutlook): string[] {
  const isAble = isMajority(after.voters, (name) => after.present.has(name));
  const left = now.voters.map(({ name }) => name).filter((name) => after.present.has(name));
  // Whoever is alone then cannot be lost in any case.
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
