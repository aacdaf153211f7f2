import { levelSteps } from '@holdfast/fencing';
import { NEVER } from '@holdfast/ports';
import type { LossForecast, LostService } from '@holdfast/protocol';
import { reachesStore } from '../authority/store-watch.ts';
import { WITNESS_OBJECT_LEVEL } from '../authority/witness-objects.ts';
import type { NodeOutput } from '../io.ts';
import type { FenceCoordinator } from '../leader/fencing/fence-coordinator.ts';
import type { FenceHosts } from '../leader/fencing/fence-hosts.ts';
import type { MemberBoard } from '../leader/members/member-board.ts';
import type { TransitionPlanner } from '../leader/transitions/transition-planner.ts';
import type { StatusView } from './status-view.ts';
import {
  afterFencing,
  afterLeave,
  boundAfter,
  decidesWithout,
  goesOnWithout,
  type VoteOutlook,
} from './vote-outlook.ts';

/** The state has to be the same for so long before anything is foreseen for it. Milliseconds. */
const QUIET_MS = 500;
/** Between two rounds it rests so many times as long as one took: at most a fifth of a processor in a large cluster. */
const REST = 4;

/** Parts of the leader that the forecast needs. */
export interface ForecastSources {
  readonly board: Pick<MemberBoard, 'planVersion'>;
  readonly fencing: Pick<FenceCoordinator, 'levelsAgainst'>;
  readonly hosts: Pick<FenceHosts, 'reaching' | 'answers'>;
  readonly planner: Pick<TransitionPlanner, 'isAtRest' | 'view' | 'viewWithout'>;
  /** Queries the policy engine. The response arrives through `foreseen` and is never executed. */
  readonly foresee: (query: Omit<Extract<NodeOutput, { kind: 'foresee' }>, 'kind'>) => void;
}

/** One question after the other: first about the cluster as it is, then about the loss of each member. */
interface Round {
  readonly about: string;
  readonly beganAtMs: number;
  readonly members: readonly string[];
  /** Resources that run nowhere even without a loss; undefined until the engine has named them. */
  baseline: ReadonlySet<string> | undefined;
  readonly losses: LossForecast[];
  /** Token of the question that has no answer yet; one that gets none is left at that, until something changes. */
  asked: number | undefined;
}

/**
 * "What can I lose now?": asks the policy engine what would become of the cluster without each member, whenever nothing
 * else is to be done. Kept until something changes.
 */
export class LossForecaster {
  readonly #context: StatusView;
  readonly #sources: ForecastSources;
  #round: Round | undefined;
  #seen = '';
  #seenAtMs = 0;
  #restsUntilMs = 0;
  #token = 0;

  constructor(context: StatusView, sources: ForecastSources) {
    this.#context = context;
    this.#sources = sources;
  }

  /** The forecast for what is so now; undefined while it is not complete. */
  latest(): readonly LossForecast[] | undefined {
    const round = this.#round;
    if (round === undefined || round.about !== this.#present()) return undefined;
    return round.baseline !== undefined && round.losses.length === round.members.length
      ? round.losses
      : undefined;
  }

  advance(): void {
    const { nowMs } = this.#context;
    const present = this.#present();
    if (present !== this.#seen) {
      this.#seen = present;
      this.#seenAtMs = nowMs;
    }
    if (!this.#sources.planner.isAtRest || nowMs < this.#seenAtMs + QUIET_MS) return;
    if (this.#round?.about !== present) {
      if (nowMs < this.#restsUntilMs) return;
      const members = this.#inContact();
      this.#round = {
        about: present,
        beganAtMs: nowMs,
        members,
        baseline: undefined,
        losses: [],
        asked: undefined,
      };
    }
    if (this.#round.asked === undefined) this.#ask(this.#round);
  }

  nextDeadlineMs(): number {
    const dueMs = Math.max(this.#seenAtMs + QUIET_MS, this.#restsUntilMs);
    return this.#round?.about === this.#seen || dueMs <= this.#context.nowMs ? NEVER : dueMs;
  }

  /** @param idle what would run nowhere, or without a promoted copy */
  foreseen(token: number, idle: readonly LostService[]): void {
    const round = this.#round;
    if (round?.asked !== token) return;
    round.asked = undefined;
    const { nowMs } = this.#context;
    this.#restsUntilMs = nowMs + REST * (nowMs - round.beganAtMs);
    if (round.baseline === undefined) round.baseline = new Set(idle.map(keyOf));
    else {
      const { baseline } = round;
      const stops = idle.filter((each) => !baseline.has(keyOf(each)) && !baseline.has(each.resource));
      round.losses.push({ ...this.#terms(round), stops });
    }
  }

  #ask(round: Round): void {
    const { baseline, losses, members } = round;
    if (baseline !== undefined && losses.length === members.length) return;
    const { planner } = this.#sources;
    const token = ++this.#token;
    const lost = baseline === undefined ? null : (members[losses.length] ?? null);
    const { quorum, proof } = this.#terms(round);
    const input = lost === null ? planner.view() : planner.viewWithout(lost, proof && quorum);
    round.asked = token;
    this.#sources.foresee({ token, input, lost });
  }

  /** Votes and proof without the member that is next. */
  #terms({ members, losses }: Round): Omit<LossForecast, 'stops'> {
    const member = members[losses.length] ?? '';
    const { replica } = this.#context;
    const now = this.#outlook();
    const others = new Set(this.#inContact().filter((name) => name !== member));
    const watched = replica.state.members.get(member)?.watchdogMs ?? null;
    const isTimed = watched !== null || replica.facts.value('unsafe-recovery');
    const left = boundAfter(now, afterLeave(now, member));
    const fenced = boundAfter(now, afterFencing(now, member));
    return {
      member,
      quorum: goesOnWithout(now, member),
      proof: this.#isFenceable(member, others) || (isTimed && decidesWithout(now, member)),
      ...(left.length + fenced.length === 0 ? {} : { binds: { left, fenced } }),
    };
  }

  #outlook(): VoteOutlook {
    const { replica, witnessObjects } = this.#context;
    const { voters, object } = replica.consensus.members.members;
    const store = replica.facts.option('witness-object');
    const isUsable =
      store && replica.state.featureLevel >= WITNESS_OBJECT_LEVEL && !witnessObjects.problemOf(store);
    return {
      voters,
      present: new Set(this.#inContact()),
      claimants: object === undefined ? undefined : new Set(this.#reachingStore()),
      nextClaimants: isUsable ? new Set(voters.map(({ name }) => name)) : undefined,
      isFenceable: (member, by) => this.#isFenceable(member, by),
    };
  }

  /** True if some of these members reach every device of at least one of its fencing levels. */
  #isFenceable(member: string, by: ReadonlySet<string>): boolean {
    const { fencing, hosts } = this.#sources;
    return fencing.levelsAgainst(member).some((level) => {
      const steps = levelSteps(level, 'reboot').filter(({ proves }) => proves);
      return (
        steps.length > 0 && steps.every((step) => hosts.reaching(step, member).some((name) => by.has(name)))
      );
    });
  }

  #inContact(): string[] {
    const { replica, membership, options } = this.#context;
    return [...replica.state.members.values()]
      .filter(({ name, status }) => {
        return status === 'admitted' && (name === options.name || membership.stateOf(name) === 'alive');
      })
      .map(({ name }) => name);
  }

  /** Everything that the answers depend on, as a text to compare. */
  #present(): string {
    const { state } = this.#context.replica;
    const { board, hosts } = this.#sources;
    const versions = [state.configIndex, state.memberVersion, board.planVersion, hosts.answers.version];
    return [...versions, ...this.#inContact(), ...this.#reachingStore()].join(' ');
  }

  /** Voters that could create the witness object. */
  #reachingStore(): string[] {
    const { voters, object } = this.#context.replica.consensus.members.members;
    if (object === undefined) return [];
    return voters.map(({ name }) => name).filter((name) => reachesStore(this.#context.replica.state, name));
  }
}

function keyOf({ resource, unpromoted }: LostService): string {
  return unpromoted ? `${resource} promoted` : resource;
}
