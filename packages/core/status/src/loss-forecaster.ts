import { isReachable, type ReadOnlyLeader, reachesObjectStore, storesNothing } from '@holdfast/cluster-state';
import { cutsPower, type DeviceLevel, type FenceStep, levelSteps } from '@holdfast/fencing';
import type { ClusterInformation } from '@holdfast/model';
import { notBehindFabric, type PlannerView } from '@holdfast/planning';
import { NEVER } from '@holdfast/ports';
import type { LossForecast, LostService } from '@holdfast/protocol';
import { availabilityShare } from './guarantees.ts';
import {
  afterFencing,
  afterLeave,
  criticalVotersAfter,
  keepsQuorumWithout,
  type QuorumScenario,
  survivesLossOf,
} from './quorum-scenario.ts';
import type { StatusView } from './status-view.ts';

/** How long the cluster state must be stable before a forecast starts, in milliseconds. */
const QUIET_MS = 500;
/** Idle time between rounds as a multiple of a round's duration. Limits forecasts to a fifth of one CPU. */
const IDLE_FACTOR = 4;

/** The leader components that the forecast uses. */
export interface ForecastSources extends Pick<ReadOnlyLeader, 'reports' | 'fencing' | 'hosts'> {
  readonly planner: Pick<PlannerView, 'isAtRest' | 'view' | 'viewWithout'> &
    Partial<Pick<PlannerView, 'kept'>>;
  /** Queries the policy engine. The response arrives through `handleResult` and is never executed. */
  readonly computeForecast: (query: {
    token: number;
    input: ClusterInformation;
    lost: string | null;
  }) => void;
}

/** A sequence of simulations: first of the current cluster, then of the loss of each node. */
interface Round {
  readonly fingerprint: string;
  readonly beganAtMs: number;
  readonly members: readonly string[];
  /** Resources that run nowhere even without a loss; undefined until the first simulation has finished. */
  baseline: ReadonlySet<string> | undefined;
  readonly losses: LossForecast[];
  /** The exclusive resources that the next node's loss stops, while the others are simulated as if it were fenced. */
  blocked: readonly LostService[] | undefined;
  /** The nodes that neither vote nor have any resource. Their losses differ only in whether they can be fenced. */
  readonly spares: ReadonlySet<string>;
  /** The loss of a spare node that stops nothing, by whether it can be fenced. It stands for the others. */
  readonly harmless: Map<boolean, LossForecast>;
  /** Token of the simulation in flight. A simulation that never returns is not retried until something changes. */
  pendingToken: number | undefined;
}

/**
 * Forecasts the effect of losing each node by simulating it in the policy engine while the leader is idle. The result
 * is cached until something changes.
 */
export class LossForecaster {
  readonly #context: StatusView;
  readonly #sources: ForecastSources;
  #round: Round | undefined;
  #seen = '';
  #seenAtMs = 0;
  #idleUntilMs = 0;
  #token = 0;

  constructor(context: StatusView, sources: ForecastSources) {
    this.#context = context;
    this.#sources = sources;
  }

  /** Returns the forecast for the current state, or undefined while it is incomplete. */
  latest(): readonly LossForecast[] | undefined {
    const round = this.#round;
    if (round === undefined || round.fingerprint !== this.#fingerprint()) return undefined;
    return round.baseline !== undefined && round.losses.length === round.members.length
      ? round.losses
      : undefined;
  }

  /** Returns whether a node cannot be fenced although all are present, as with a broken device or only a fabric. */
  isAnyUnfenceable(): boolean {
    const { members } = this.#context.replica.state;
    const inContact = new Set(this.#inContact());
    if (inContact.size < members.size) return false;
    const now = this.#quorumScenario();
    return [...members.values()].some(
      ({ name, witness }) => !witness && !this.#hasConfirmation(now, name, inContact),
    );
  }

  advance(): void {
    const { nowMs } = this.#context;
    const present = this.#fingerprint();
    if (present !== this.#seen) {
      this.#seen = present;
      this.#seenAtMs = nowMs;
    }
    if (!this.#sources.planner.isAtRest || nowMs < this.#seenAtMs + QUIET_MS) return;
    if (this.#round?.fingerprint !== present) {
      if (nowMs < this.#idleUntilMs) return;
      const members = this.#inContact();
      this.#round = {
        fingerprint: present,
        beganAtMs: nowMs,
        members,
        baseline: undefined,
        losses: [],
        blocked: undefined,
        spares: this.#spares(members),
        harmless: new Map(),
        pendingToken: undefined,
      };
    }
    if (this.#round.pendingToken === undefined) this.#simulateNext(this.#round);
  }

  nextDeadlineMs(): number {
    const dueMs = Math.max(this.#seenAtMs + QUIET_MS, this.#idleUntilMs);
    return this.#round?.fingerprint === this.#seen || dueMs <= this.#context.nowMs ? NEVER : dueMs;
  }

  /** Records a simulation's result. `idle` lists the resources that would run nowhere, or only unpromoted. */
  handleResult(token: number, idle: readonly LostService[]): void {
    const round = this.#round;
    if (round?.pendingToken !== token) return;
    round.pendingToken = undefined;
    const { nowMs } = this.#context;
    this.#idleUntilMs = nowMs + IDLE_FACTOR * (nowMs - round.beganAtMs);
    if (round.baseline === undefined) round.baseline = new Set(idle.map(keyOf));
    else {
      const { baseline } = round;
      const stops = idle.filter((each) => !baseline.has(keyOf(each)) && !baseline.has(each.resource));
      this.#record(round, stops);
    }
  }

  /** No mandatory constraint ties the two guarantees together (rule 30), so each can come from its own simulation. */
  #record(round: Round, stops: readonly LostService[]): void {
    const { facts } = this.#context.replica;
    const isAvailable = ({ resource }: LostService) => facts.prefersAvailability(resource);
    const loss = this.#recoverability(round);
    const { blocked } = round;
    if (blocked === undefined && loss.availability === 'some' && !(loss.quorum && loss.proof)) {
      round.blocked = stops.filter((each) => !isAvailable(each));
      return;
    }
    round.blocked = undefined;
    const all = blocked ? [...blocked, ...stops.filter(isAvailable)] : stops;
    const marked = (each: LostService): LostService =>
      loss.availability && isAvailable(each) ? { ...each, prefersAvailability: true } : each;
    const forecast = { ...loss, stops: all.map(marked) };
    round.losses.push(this.#qualified(forecast, round.members));
    if (all.length === 0 && round.spares.has(loss.member)) round.harmless.set(loss.proof, forecast);
    this.#skipSpares(round);
  }

  /** A simulation for each node would take a time that grows with the square of the cluster. */
  #skipSpares({ members, losses, spares, harmless }: Round): void {
    const now = this.#quorumScenario();
    const inContact = new Set(members);
    for (const member of members.slice(losses.length)) {
      const same = spares.has(member) && harmless.get(this.#hasConfirmation(now, member, inContact));
      if (!same) return;
      losses.push(this.#qualified({ ...same, member }, members));
    }
  }

  #spares(members: readonly string[]): Set<string> {
    const { voters } = this.#context.replica.consensus.members.members;
    const used = this.#sources.planner.kept?.[0]?.answer.usedNodes;
    // One of two voters may depend on a particular node to fence the other.
    if (used === undefined || voters.length === 2) return new Set();
    const needed = new Set([...used, ...voters.map(({ name }) => name)]);
    return new Set(members.filter((name) => !needed.has(name)));
  }

  #simulateNext(round: Round): void {
    const { baseline, losses, members } = round;
    if (baseline !== undefined && losses.length === members.length) return;
    const { planner } = this.#sources;
    const token = ++this.#token;
    const lost = baseline === undefined ? null : (members[losses.length] ?? null);
    const { quorum, proof: canBeFenced, availability } = this.#recoverability(round);
    const recovers = (canBeFenced && quorum) || availability === 'all' || round.blocked !== undefined;
    const input = lost === null ? planner.view() : planner.viewWithout(lost, recovers);
    round.pendingToken = token;
    this.#sources.computeForecast({ token, input, lost });
  }

  /** Returns whether quorum and fencing would be available after the loss of the round's next node. */
  #recoverability({ members, losses }: Round): Omit<LossForecast, 'stops'> {
    const member = members[losses.length] ?? '';
    const now = this.#quorumScenario();
    const left = criticalVotersAfter(now, afterLeave(now, member));
    const fenced = criticalVotersAfter(now, afterFencing(now, member));
    const availability = availabilityShare(this.#context);
    return {
      member,
      ...(availability && { availability }),
      quorum: survivesLossOf(now, member),
      proof: this.#hasConfirmation(now, member, new Set(this.#inContact())),
      ...(left.length + fenced.length === 0 ? {} : { binds: { left, fenced } }),
    };
  }

  #hasConfirmation(now: QuorumScenario, member: string, inContact: ReadonlySet<string>): boolean {
    const { replica } = this.#context;
    // No further level is tried after fabric fencing has succeeded.
    const [level] = this.#usableLevels(member, inContact);
    if (level && (cutsPower(level) || notBehindFabric(replica, member).length === 0)) return true;
    const isUnsafe = !this.#sources.fencing.enabled && replica.facts.value('unsafe-recovery');
    const isTimed = (replica.state.members.get(member)?.watchdogMs ?? null) !== null || isUnsafe;
    return isTimed && keepsQuorumWithout(now, member);
  }

  #quorumScenario(): QuorumScenario {
    const { replica, witnessObjects } = this.#context;
    const { voters, object } = replica.consensus.members.members;
    const store = replica.facts.option('witness-object');
    const isUsable = store && !witnessObjects.problemOf(store);
    return {
      voters,
      present: new Set(this.#writing()),
      claimants: object === undefined ? undefined : new Set(this.#reachingStore()),
      nextClaimants: isUsable ? new Set(voters.map(({ name }) => name)) : undefined,
      isFenceable: (member, by) => this.#usableLevels(member, by).some(cutsPower),
    };
  }

  /** Returns the fencing levels of a node in which the nodes in `by` reach every device. */
  #usableLevels(member: string, by: ReadonlySet<string>): DeviceLevel[] {
    return this.#sources.fencing.levelsAgainst(member).filter((level) => {
      const steps = levelSteps(level, 'reboot');
      return steps.length > 0 && steps.every((step) => this.#anyCanRun(step, member, by));
    });
  }

  /** Marks a loss if each usable level of its node has a device that none of the others has checked yet. */
  #qualified(loss: LossForecast, names: readonly string[]): LossForecast {
    const { member, proof, availability } = loss;
    if (!proof || availability === 'all') return loss;
    const { hosts } = this.#sources;
    const isChecked = (step: FenceStep) =>
      names.some((name) => hosts.reaches(step.device.id, name) && hosts.canRun(step, member, name));
    const levels = this.#usableLevels(member, new Set(names));
    const isKnown =
      levels.length === 0 || levels.some((level) => levelSteps(level, 'reboot').every(isChecked));
    return isKnown ? loss : { ...loss, isFencingUnchecked: true };
  }

  #anyCanRun(step: FenceStep, target: string, names: ReadonlySet<string>): boolean {
    for (const name of names) if (this.#sources.hosts.canRun(step, target, name)) return true;
    return false;
  }

  #inContact(): string[] {
    return [...this.#context.replica.state.members.values()]
      .filter(({ name, status }) => status === 'admitted' && isReachable(this.#context, name))
      .map(({ name }) => name);
  }

  /** Returns the nodes that could help to commit a recovery. */
  #writing(): string[] {
    return this.#inContact().filter((name) => !storesNothing(this.#context, name));
  }

  /** Returns a fingerprint of everything that the forecast depends on. */
  #fingerprint(): string {
    const { state } = this.#context.replica;
    const { reports, hosts } = this.#sources;
    const versions = [
      state.configIndex,
      state.featureLevel,
      state.nodeVersion,
      reports.planVersion,
      hosts.health.version,
    ];
    return [...versions, ...this.#inContact(), '', ...this.#writing(), ...this.#reachingStore()].join(' ');
  }

  /** Returns the voters that could create the witness object. */
  #reachingStore(): string[] {
    const { voters, object } = this.#context.replica.consensus.members.members;
    if (object === undefined) return [];
    return voters
      .map(({ name }) => name)
      .filter((name) => reachesObjectStore(this.#context.replica.state, name));
  }
}

function keyOf({ resource, unpromoted }: LostService): string {
  return unpromoted ? `${resource} promoted` : resource;
}
