import { witnessHasVeto } from '@holdfast/cluster-state';
import { isMajority, type Voter } from '@holdfast/consensus';

/** The facts that determine whether the cluster keeps quorum when a node is lost. */
export interface QuorumScenario {
  readonly voters: readonly Voter[];
  /** The reachable nodes. */
  readonly present: ReadonlySet<string>;
  /** Voters that could create the witness object (rule 19). Undefined without one: ties then need fencing. */
  readonly claimants: ReadonlySet<string> | undefined;
  /** The claimants that there would be if the voter list shrank to two. */
  readonly nextClaimants: ReadonlySet<string> | undefined;
  /** Returns true if a node in `by` can power off the given node. */
  readonly isFenceable: (member: string, by: ReadonlySet<string>) => boolean;
}

/** Returns true if the remaining nodes can continue after the loss of a node. */
export function survivesLossOf(scenario: QuorumScenario, member: string): boolean {
  const { claimants, isFenceable } = scenario;
  if (keepsQuorumWithout(scenario, member)) return true;
  return claimants === undefined && isTie(scenario) && isFenceable(member, without(scenario.present, member));
}

/** Returns true if the remaining nodes can continue without fencing the lost one: by majority or witness object. */
export function keepsQuorumWithout(scenario: QuorumScenario, member: string): boolean {
  const { voters, claimants = new Set() } = scenario;
  if (isMajority(voters, (name) => name !== member && scenario.present.has(name))) return true;
  return isTie(scenario) && [...claimants].some((name) => name !== member);
}

function isTie({ voters, present }: QuorumScenario): boolean {
  return voters.length === 2 && voters.every(({ name }) => present.has(name));
}

/** Returns the scenario after a clean leave. The node gives up its vote if the rest keep a majority (rule 13). */
export function afterLeave(scenario: QuorumScenario, member: string): QuorumScenario {
  const present = without(scenario.present, member);
  const rest = scenario.voters.filter(({ name }) => name !== member);
  const isKept = witnessHasVeto(rest) || !isMajority(rest, (name) => present.has(name));
  return isKept ? { ...scenario, present } : { ...scenario, present, ...shrunk(scenario, rest) };
}

/** Returns the scenario after a node was fenced. Only a list of more than three voters shrinks. */
export function afterFencing(scenario: QuorumScenario, member: string): QuorumScenario {
  const present = without(scenario.present, member);
  const rest = scenario.voters.filter(({ name }) => name !== member);
  return scenario.voters.length > 3
    ? { ...scenario, present, ...shrunk(scenario, rest) }
    : { ...scenario, present };
}

/** Returns the voters whose loss is survivable now but not in the scenario `after`. Empty if that has no quorum. */
export function criticalVotersAfter(now: QuorumScenario, after: QuorumScenario): string[] {
  const isAble = isMajority(after.voters, (name) => after.present.has(name));
  const left = now.voters.map(({ name }) => name).filter((name) => after.present.has(name));
  // Report nothing if only one node remains, because its loss could never be survived anyway.
  if (!isAble || left.length < 2) return [];
  return left.filter((name) => survivesLossOf(now, name) && !survivesLossOf(after, name));
}

function shrunk(
  { nextClaimants }: QuorumScenario,
  voters: readonly Voter[],
): Pick<QuorumScenario, 'voters' | 'claimants'> {
  const hasObject = voters.length === 2 && !voters.some(({ witness }) => witness);
  return { voters, claimants: hasObject ? nextClaimants : undefined };
}

function without(names: ReadonlySet<string>, name: string): ReadonlySet<string> {
  return new Set([...names].filter((each) => each !== name));
}
