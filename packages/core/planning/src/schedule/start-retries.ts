import type { Log, ReadOnlyNode, ReportRegistry } from '@holdfast/cluster-state';
import { type ClusterInformation, ownershipSubject } from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import type { PolicyAnswer } from '../answer/policy-answer.ts';
import { parseStreak, remainingMs, type Streak, streakAttribute, waitMs } from '../restart-rule.ts';
import { afterCleanup, disruptedBy, nodesToClear, startsOn } from './retry-simulation.ts';

/** After this number of retries, a start is worth one more move of the resources that it runs with. */
const PATIENT_RETRIES = 3;

interface Retry {
  /** Time of the next attempt; undefined while maintenance forbids one. */
  dueAtMs: number | undefined;
  /** The nodes from which the resource is banned only because of its failures. */
  nodes: readonly string[];
  /** The nodes that have not been tried in this outage. They get one attempt at once, as in any failover. */
  untried: readonly string[];
  /** The nodes on which it has failed in this outage, and to which other resources would have to move for it. */
  elsewhere: readonly string[];
  /** How many retries in a row were skipped, and why the last one was. */
  skips: number;
  obstacle?: string | undefined;
}

/** The simulation of one retry: the policy engine computes its effect for each candidate node in turn. */
interface RetrySimulation {
  readonly resource: string;
  readonly input: ClusterInformation;
  /** The remaining candidate nodes. The first is being simulated. */
  readonly nodes: string[];
  /** Whether the start may move other resources, because the candidates have not been tried in this outage. */
  readonly isFailover: boolean;
  /** What the cluster interrupts in any case. While that is unknown, the input is being computed without a retry. */
  unavoidable: ReadonlySet<string> | undefined;
  readonly harmless: string[];
  readonly disrupted: Set<string>;
  token: number;
}

/** The next retry of a resource, as status reports it. */
export interface PlannedRetry {
  readonly inMs: number;
  readonly nodes: readonly string[];
  /** Why the last retry was skipped. The next retry is simulated again and may go ahead. */
  readonly obstacle: string | undefined;
}

/** The planner functions that start retries use. */
export interface RetryPlanner {
  view(): ClusterInformation;
  /** Starts a policy engine run whose transition is not executed, and returns its token. */
  compute(input: ClusterInformation): number;
  clearFailures(resource: string, node: string): void;
  /** Returns whether a running transition has an action of a primitive or of one of its instances. */
  isBusyWith(resource: string): boolean;
  readonly reports: ReportRegistry;
  readonly log: Log;
}

/**
 * Retries a resource that has failed on every eligible node, or a clone instance that has failed on its own, when
 * `restart-rule.ts` allows it. The cause is often external and brief, such as a name server or disk outage, and should not need an
 * operator. Failures are cleared only on nodes where the policy engine predicts that the start disrupts no other
 * resource, apart from one attempt on each node whose failure precedes the outage, and one on each other node once
 * the harmless retries have kept failing.
 */
export class StartRetries {
  readonly #context: ReadOnlyNode;
  readonly #planner: RetryPlanner;
  #retries = new Map<string, Retry>();
  #simulation: RetrySimulation | undefined;

  constructor(context: ReadOnlyNode, planner: RetryPlanner) {
    this.#context = context;
    this.#planner = planner;
  }

  /** Updates the retries from the newest transition's exhausted resources. */
  update(exhausted: NonNullable<PolicyAnswer['exhausted']>): void {
    const { nowMs } = this.#context;
    const before = this.#retries;
    if (this.#simulation && !Object.hasOwn(exhausted, this.#simulation.resource))
      this.#simulation = undefined;
    this.#retries = new Map();
    for (const [id, { nodes, earlier, elsewhere = [] }] of Object.entries(exhausted)) {
      const known = before.get(id);
      const isPending = known?.dueAtMs !== undefined;
      const leftMs = this.#remainingMs(id, nodes, isPending);
      if (leftMs === undefined) continue;
      const overdue = () => this.#overdue(id, { nodes, elsewhere, skips: 0 });
      const untried = isPending ? known.untried : earlier.length > 0 ? earlier : overdue();
      const dueAtMs = untried.length > 0 ? nowMs : Math.max(nowMs + leftMs, known?.dueAtMs ?? 0);
      this.#retries.set(id, { skips: 0, ...known, dueAtMs, nodes, untried, elsewhere });
    }
  }

  /** Returns the nodes that get their one further attempt. The streaks record it, so it outlasts a leader. */
  #overdue(id: string, { nodes, elsewhere, skips }: Pick<Retry, 'nodes' | 'elsewhere' | 'skips'>): string[] {
    const retriesOn = (node: string) => this.#streakOn(id, node)?.retries;
    const retries = skips + Math.max(0, ...[...nodes, ...elsewhere].map((node) => retriesOn(node) ?? 0));
    return retries < PATIENT_RETRIES ? [] : elsewhere.filter((node) => retriesOn(node) === 0);
  }

  #streakOn(id: string, node: string): Streak | undefined {
    return parseStreak(this.#planner.reports.get(node)?.attributes[streakAttribute(id)]);
  }

  /** A failed probe begins no streak. The wait then begins when the failure is seen. */
  #remainingMs(id: string, nodes: readonly string[], hasBegun = false): number | undefined {
    const { replica, wallMs } = this.#context;
    const none = { failures: 0, retries: 0, beganMs: 0, lastMs: hasBegun ? 0 : wallMs };
    const streaks = nodes.map((node) => this.#streakOn(id, node) ?? none);
    const all = streaks.length > 0 ? streaks : [none];
    const merged = {
      ...(all[0] ?? none),
      retries: Math.min(...all.map(({ retries }) => retries)),
      lastMs: Math.max(...all.map(({ lastMs }) => lastMs)),
    };
    return remainingMs(replica.facts, id, 'retry', merged, wallMs);
  }

  /** Returns the next retry of a primitive or of one of its instances, or undefined if none is scheduled. */
  next(resource: string): PlannedRetry | undefined {
    const isInstance = (id: string) => ownershipSubject(id).resource === resource;
    const retry =
      this.#retries.get(resource) ??
      (this.#context.replica.facts.primitives.get(resource)?.unique
        ? [...this.#retries].find(([id, { dueAtMs }]) => isInstance(id) && dueAtMs !== undefined)?.[1]
        : undefined);
    if (retry?.dueAtMs === undefined) return undefined;
    const { dueAtMs, nodes, obstacle } = retry;
    return { inMs: Math.max(0, dueAtMs - this.#context.nowMs), nodes, obstacle };
  }

  /** Starts simulating a retry that is due. It does not wait for other resources, whose work may never end. */
  advance(): void {
    const { nowMs, autonomy } = this.#context;
    for (const [resource, retry] of this.#retries) {
      if (this.#simulation) return;
      if (retry.dueAtMs === undefined || retry.dueAtMs > nowMs || this.#planner.isBusyWith(resource))
        continue;
      const mayRetry = (node: string) => autonomy.mayRetryStart(resource, node);
      const untried = retry.untried.filter(mayRetry);
      const nodes = untried.length > 0 ? untried : retry.nodes.filter(mayRetry);
      if (nodes.length === 0) retry.dueAtMs = undefined;
      else {
        this.#simulation = {
          resource,
          input: this.#planner.view(),
          nodes,
          isFailover: untried.length > 0,
          unavoidable: undefined,
          harmless: [],
          disrupted: new Set(),
          token: 0,
        };
        this.#simulation.token = this.#planner.compute(this.#simulation.input);
      }
    }
  }

  /** Handles the result of a simulation. Returns true if failures were cleared. */
  computed(token: number, { graph }: PolicyAnswer): boolean {
    const simulation = this.#simulation;
    if (simulation?.token !== token) return false;
    const interrupted = disruptedBy(graph, simulation.input, simulation.resource);
    if (simulation.unavoidable === undefined) simulation.unavoidable = interrupted;
    else {
      const node = simulation.nodes.shift() ?? '';
      const disrupted = interrupted.difference(simulation.unavoidable);
      for (const each of disrupted) simulation.disrupted.add(each);
      const isAcceptable = simulation.isFailover || disrupted.size === 0;
      if (isAcceptable && startsOn(graph, simulation.resource, node)) simulation.harmless.push(node);
    }
    if (simulation.nodes.length > 0) {
      this.#simulateNext(simulation);
      return false;
    }
    this.#simulation = undefined;
    return !this.#planner.isBusyWith(simulation.resource) && this.#conclude(simulation);
  }

  nextDeadlineMs(): number {
    let soonestMs = NEVER;
    // A retry that is already due waits for its own resource's actions or for a simulation, and needs no timer.
    for (const { dueAtMs = NEVER } of this.#retries.values())
      if (dueAtMs > this.#context.nowMs) soonestMs = Math.min(soonestMs, dueAtMs);
    return soonestMs;
  }

  #simulateNext(simulation: RetrySimulation): void {
    const { input, resource, nodes } = simulation;
    simulation.token = this.#planner.compute(
      afterCleanup(input, resource, nodesToClear(input, resource, nodes[0] ?? '')),
    );
  }

  #conclude({ resource, input, isFailover, harmless, disrupted }: RetrySimulation): boolean {
    const { nowMs } = this.#context;
    const retry = this.#retries.get(resource);
    if (retry === undefined) return false;
    retry.untried = [];
    if (harmless.length === 0 && isFailover) {
      retry.dueAtMs = nowMs + (this.#remainingMs(resource, retry.nodes) ?? NEVER);
      return false;
    }
    if (harmless.length === 0) {
      retry.obstacle =
        disrupted.size > 0
          ? `it would stop or move ${[...disrupted].join(', ')}`
          : 'another condition prevents it from starting';
      const skipped = { failures: 0, retries: ++retry.skips };
      // The next retry counts too, since it would be skipped again.
      retry.untried = this.#overdue(resource, { ...retry, skips: retry.skips + 1 });
      retry.dueAtMs = nowMs + (waitMs(this.#context.replica.facts, resource, 'retry', skipped) ?? NEVER);
      this.#planner.log(
        'info',
        'start-not-retried',
        `the start of ${resource} was not retried: ${retry.obstacle}`,
        {
          resource,
        },
      );
      return false;
    }
    // The next transition may still see the failures, and must not cause a second retry.
    const dueAtMs = nowMs + (this.#remainingMs(resource, []) ?? NEVER);
    Object.assign(retry, { dueAtMs, skips: 0, obstacle: undefined });
    const text = `${resource} failed on all eligible nodes; retrying on ${harmless.join(', ')}`;
    this.#planner.log('info', 'start-retried', text, { resource });
    for (const node of new Set(harmless.flatMap((each) => nodesToClear(input, resource, each))))
      this.#planner.clearFailures(resource, node);
    return true;
  }
}
