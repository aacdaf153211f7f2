import type { Symptom } from '../cell-run.ts';
import { type Circumstances, type Instance, Instances } from './circumstances.ts';
import type { StackHappening } from './cluster.ts';
import { Possibilities } from './possibilities.ts';
import type { Stack } from './services.ts';

export interface Complaint {
  readonly symptom: Symptom;
  readonly text: string;
}

/** Judges one step: every action as it happens, and the placement once the cluster is at rest (L12, L13). */
export class StepJudge {
  readonly #stack: Stack;
  readonly #facts: Circumstances;
  readonly #observe: () => Instances;
  /** What ran before the step. */
  readonly #before: Instances;
  /** Services that have failed or lost their node during the step. */
  readonly #failed = new Set<string>();
  /** Instances that the cluster has stopped, although they and all their providers were healthy. */
  readonly #stopped = new Instances();
  readonly #wrongActions: Complaint[] = [];

  /** @param observe returns what really runs on the healthy nodes */
  constructor(stack: Stack, facts: Circumstances, observe: () => Instances) {
    this.#stack = stack;
    this.#facts = facts;
    this.#observe = observe;
    this.#before = observe();
  }

  /** Records that a fault has ended these instances. */
  failed(instances: Iterable<Instance>): void {
    for (const { id } of instances) this.#failed.add(id);
  }

  saw(happening: StackHappening): void {
    if (!this.#facts.healthyNodes().includes(happening.node)) return;
    if (happening.kind === 'reset') this.#judgeReset(happening.node);
    else if (happening.kind === 'started') this.#judgeStart(happening);
    else if (happening.kind === 'stopping') this.#judgeStop(happening);
    else this.failed([happening]);
  }

  /** Returns what is wrong with the present placement. The cluster has two minutes to correct it. */
  openComplaints(): Complaint[] {
    const running = this.#observe();
    const now = new Possibilities(this.#stack, this.#facts, running);
    const sacrificed = [...this.#stopped].filter((each) => this.#isSacrificed(each, running, now));
    return [
      ...sacrificed.map(({ id, node }) =>
        complaint('sacrificed', `${id} was stopped on ${node}, where it could have stayed, and is down`),
      ),
      ...[...this.#stack.services.keys()].flatMap((id) => {
        const node = sacrificed.some((each) => each.id === id) ? undefined : now.nodeToStart(id);
        return node === undefined ? [] : complaint('down', `${id} is down although ${node} can run it`);
      }),
      ...[...running].flatMap((each) => this.#judgePlace(each, now)),
    ];
  }

  /** Returns everything that was wrong with the step. */
  verdict(): Complaint[] {
    const running = this.#observe();
    const now = new Possibilities(this.#stack, this.#facts, running);
    const needless = [...this.#stopped].filter(
      ({ id }) =>
        !now.isMissing(id) && !now.neighboursOf(id).some((each) => this.#hadCauseToMove(each, running)),
    );
    return [
      ...this.#wrongActions,
      ...this.openComplaints(),
      ...needless.map(({ id, node }) =>
        complaint('stopped', `${id} was interrupted on ${node} without a cause`),
      ),
    ];
  }

  #judgeReset(node: string): void {
    const now = this.#now();
    // Rule 27: only a reset ends an instance whose agent is broken.
    const isNeeded = this.#facts.stuck.on(node).some(({ id }) => now.lacksTicket(id));
    if (!isNeeded) this.#wrongActions.push(complaint('reset', `the healthy ${node} is reset`));
    this.failed(this.#before.on(node));
  }

  #judgeStart({ id, node }: Instance): void {
    const now = this.#now();
    const provider = now.heldProviderOf(id);
    const { lost } = this.#facts;
    if (now.isHeld(id))
      this.#wrongActions.push(complaint('twice', `${id} starts on ${node}, although ${lost} may run it`));
    else if (provider !== undefined)
      this.#wrongActions.push(
        complaint('disordered', `${id} starts on ${node}, although ${lost} may hold ${provider}`),
      );
  }

  #judgeStop(instance: Instance): void {
    const now = this.#now();
    if (now.lacksTicket(instance.id) || now.chainOf(instance.id).some((id) => this.#failed.has(id))) return;
    this.#stopped.add(instance);
    const dependent = now.unstoppableDependentOf(instance);
    if (!dependent) return;
    const text = `${instance.id} is stopped on ${instance.node}, although ${dependent.id} may run on ${dependent.node}`;
    this.#wrongActions.push(complaint('disordered', text));
  }

  /** L13. A service that has made room for another is not sacrificed, unless that one had no need to move. */
  #isSacrificed(instance: Instance, running: Instances, now: Possibilities): boolean {
    if (running.has(instance) || !now.isMissing(instance.id)) return false;
    if (!this.#facts.healthyNodes().includes(instance.node)) return false;
    const hasMoved = (each: Instance) =>
      !this.#stack.services.get(each.id)?.isClone &&
      !running.has(each) &&
      running.nodesOf(each.id).length > 0;
    const moved = [...this.#before].filter(hasMoved);
    const hasFollowedInVain = moved.some(
      (each) => now.chainOf(instance.id).includes(each.id) && now.isDrawnFrom(each),
    );
    if (hasFollowedInVain && now.lacksRoomBesideProvider(instance.id)) return false;
    const newcomers = moved.filter(({ id }) => running.has({ id, node: instance.node }));
    return [[], newcomers, moved].some((each) => now.afterReturnOf(each)?.couldHaveStayed(instance));
  }

  #judgePlace(instance: Instance, now: Possibilities): Complaint[] {
    const { id, node } = instance;
    const { standby, stuck, hasTicket } = this.#facts;
    if (!hasTicket && this.#stack.services.get(id)?.needsTicket)
      return [complaint('ticketless', `${id} runs on ${node} after its ticket has expired`)];
    const hasStuckDependent = [...stuck].some((each) => now.chainOf(each.id).includes(id));
    const isExpelled = standby.has(node) && !now.mayIgnoreStandby(instance);
    const objection = isExpelled
      ? 'in spite of standby'
      : hasStuckDependent
        ? undefined
        : now.objectionTo(instance);
    return objection === undefined ? [] : [complaint('misplaced', `${id} runs on ${node} ${objection}`)];
  }

  /** With high stickiness, only a failure, an order to leave, a new instance or a dependent makes anything move. */
  #hadCauseToMove(id: string, running: Instances): boolean {
    const { standby, hasTicket } = this.#facts;
    const before = this.#before.nodesOf(id);
    if (this.#failed.has(id) || before.some((node) => standby.has(node))) return true;
    const now = new Possibilities(this.#stack, this.#facts, running);
    if (before.some((node) => now.isDrawnFrom({ id, node }))) return true;
    return (
      running.nodesOf(id).length > before.length ||
      (!hasTicket && !!this.#stack.services.get(id)?.needsTicket)
    );
  }

  #now(): Possibilities {
    return new Possibilities(this.#stack, this.#facts, this.#observe());
  }
}

function complaint(symptom: Symptom, text: string): Complaint {
  return { symptom, text };
}
