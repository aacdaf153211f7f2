import {
  type FenceAttempt,
  FenceDesk,
  type FenceDevice,
  type FenceOrder,
  type FenceOutcome,
} from '@holdfast/fencing';
import { type FenceResult, NEVER } from '@holdfast/ports';
import { fenceCommand, fenceRun } from '../fence-setup.ts';
import type { FenceBans } from '../leader/fencing/fence-hosts.ts';
import { tellFenceAgent } from '../member/fence-agent-ending.ts';
import type { RunIds } from '../member/run-ids.ts';
import type { NodeContext } from '../node-context.ts';
import type { TieProblem } from './tie-standing.ts';
import { deviceMs } from './tie-turn.ts';

/** Pause between two questions to a device that did not do as it was told. Milliseconds. */
const LOOK_PAUSE_MS = 1000;
const LOOK_TIMEOUT_MS = 20_000;
/** An order that nobody waits for any more may still be carried out for so long. Milliseconds. */
const LATE_MS = 20_000;

/**
 * After a failure: the question to the device that is under way, or when to ask again, or to give the order again.
 */
interface Look {
  readonly runId: number | undefined;
  readonly dueMs: number;
  readonly answered: boolean;
}

/**
 * The fence agents that one of two voters runs against the other one. After a failure the device is first asked
 * whether it answers, which hurts nobody: an order that is tried again and again would hit a healthy machine in the
 * moment in which a switch comes back that had cut off both.
 */
export class TieFencing {
  readonly #context: NodeContext;
  readonly #runIds: RunIds;
  readonly #desk: FenceDesk;
  readonly #running = new Map<number, FenceAttempt>();
  readonly #bans: () => FenceBans;
  #look: Look | undefined;
  #questions = 0;
  /** Whom the orders are about. */
  #target = '';
  /** Present while an order is out: time by which a device that got it has carried it out. */
  #orderedUntilMs: number | undefined;
  /** Present while an order waits for its turn (rule 14). */
  waitsUntilMs: number | undefined;
  /** Present since the last try failed. */
  problem: TieProblem | undefined;

  /** @param bans gives the nodes that location constraints keep each device from */
  constructor(context: NodeContext, runIds: RunIds, bans: () => FenceBans) {
    this.#context = context;
    this.#runIds = runIds;
    this.#bans = bans;
    const { name } = context.options;
    this.#desk = new FenceDesk({
      random: context.random,
      // Device delays keep two nodes from fencing each other. Here turns do (rule 14), and delays would reorder them.
      deviceDelays: false,
      hostsOf: ({ device }) => (this.#mayRun(device, name) ? [name] : []),
    });
    this.#desk.backOff.maxAttempts = NEVER;
  }

  /** True if any device could break a tie about this target. */
  isAble(target: string): boolean {
    return this.#powerDevices(target).length > 0;
  }

  /** The longest time that any device that could break a tie about this target may take. Milliseconds. */
  longestMs(target: string): number {
    return Math.max(0, ...this.#powerDevices(target).map(({ actions }) => actions.reboot.timeoutMs));
  }

  /** The power devices in the fencing levels of the target. */
  #powerDevices(target: string): FenceDevice[] {
    const { fenceSetup } = this.#context;
    const levels = fenceSetup.levelsOf(this.#desk, target, fenceSetup.action);
    return levels.flat().filter(({ traits }) => traits.effect === 'power');
  }

  #mayRun(device: FenceDevice, node: string): boolean {
    return !this.#bans()[device.id]?.includes(node);
  }

  /** Withdraws an order that still waits for its turn, so that the next one is timed by the present facts. */
  withdrawWaiting(): void {
    if (this.waitsUntilMs === undefined) return;
    this.#desk.cancel(this.#target);
    this.waitsUntilMs = undefined;
  }

  /** True while an order is out of which the end is not known. */
  get isOrdered(): boolean {
    return this.#orderedUntilMs !== undefined;
  }

  /** Goes on with the order, or takes it. Gives what has ended since. */
  advance(target: string, makeOrder: () => FenceOrder): readonly FenceOutcome[] {
    const { nowMs, outbox, fenceSetup } = this.#context;
    this.#target = target;
    this.#desk.tick(nowMs);
    const ended = this.#takeOutcomes();
    // Ordered again before the answer is taken in, one that was just shot would be shot twice.
    if (ended.length > 0) return ended;
    if (!this.#desk.isPending(target) && this.#isDue(target)) {
      const order = makeOrder();
      if (fenceSetup.request(this.#desk, order, nowMs)) {
        const { delayMs } = order;
        this.waitsUntilMs = nowMs + delayMs;
        const problem = this.#context.deafPeers.problem(target, nowMs);
        const why = problem === undefined ? '' : `: ${problem}`;
        outbox.log('warn', 'tie', `fencing ${target} to break the tie${why}`, { target, delayMs });
      }
    }
    this.#desk.tick(nowMs);
    this.#runAgents();
    return this.#takeOutcomes();
  }

  #runAgents(): void {
    const { nowMs, outbox, fenceNotes, replica } = this.#context;
    for (const attempt of this.#desk.takeAttempts(nowMs)) {
      const runId = this.#runIds.next();
      this.#running.set(runId, attempt);
      this.waitsUntilMs = undefined;
      const { target, targetIncarnation, device, agentAction, timeoutMs } = attempt;
      this.#orderedUntilMs ??= nowMs + deviceMs(this.#context, target, timeoutMs);
      if (agentAction !== 'on') {
        const note = { target, targetIncarnation, method: attempt.proves ?? null, device: device.id };
        fenceNotes.begun(runId, { ...note, untilMs: nowMs + timeoutMs });
      }
      outbox.emit({ kind: 'runFence', run: fenceRun(fenceCommand(attempt, replica.consensus.term), runId) });
    }
  }

  #takeOutcomes(): readonly FenceOutcome[] {
    const outcomes = this.#desk.takeOutcomes();
    if (outcomes.length > 0) {
      this.#orderedUntilMs = undefined;
      this.waitsUntilMs = undefined;
    }
    for (const { ok, reason } of outcomes) if (!ok) this.#failed(reason);
    return outcomes;
  }

  /**
   * The tie is over. An order that waits for its turn is not given. One that is out is seen to its end, for nothing
   * takes it back from the device: without its answer the machine would be reset once more. Returns true while that
   * goes on.
   *
   * An agent that is at work for longer than its device takes has not reached it, most likely, and would hit a healthy
   * machine once it does: it is ended. In case it has, the next order leaves time for the machine to come back.
   */
  letEnd(): boolean {
    const { nowMs } = this.#context;
    if (this.#orderedUntilMs !== undefined && nowMs < this.#orderedUntilMs) {
      this.#desk.tick(nowMs);
      this.#runAgents();
      if (this.#takeOutcomes().length === 0) return true;
    }
    const isOut = this.isOrdered;
    this.giveUp();
    if (isOut) this.#look = { runId: undefined, dueMs: nowMs + LATE_MS, answered: true };
    return false;
  }

  /** Nobody is to be fenced any more, whatever was begun. */
  giveUp(): void {
    const { outbox, fenceNotes } = this.#context;
    this.#desk.cancel(this.#target);
    this.#desk.takeOutcomes();
    for (const runId of this.#running.keys()) {
      outbox.emit({ kind: 'cancelFence', runId });
      fenceNotes.ended(runId, false, 0);
    }
    this.#running.clear();
    this.#look = undefined;
    this.#orderedUntilMs = undefined;
    this.problem = undefined;
    this.waitsUntilMs = undefined;
    this.#desk.forgive(this.#target);
  }

  /** Returns whether the result belongs to a tie. */
  result(result: FenceResult): boolean {
    const ok = result.rcCode === 0 && !result.timedOut;
    const { nowMs } = this.#context;
    if (this.#look?.runId === result.runId) {
      // It often does so because the network is back, and the other one is heard soon.
      const waitMs = ok ? this.#context.timing.linksReturnMs : LOOK_PAUSE_MS;
      this.#look = { runId: undefined, dueMs: nowMs + waitMs, answered: ok };
      return true;
    }
    const attempt = this.#running.get(result.runId);
    if (attempt === undefined) return false;
    this.#running.delete(result.runId);
    this.#context.fenceNotes.ended(result.runId, ok, result.execTimeMs);
    // Tried again, it is another order.
    if (!ok) this.#orderedUntilMs = undefined;
    const { attemptId, target, device, agentAction: action } = attempt;
    const { id, parameters } = device;
    tellFenceAgent(this.#context, { target, device: id, action, parameters }, result);
    const said = result.output.trim().split('\n').at(-1)?.slice(0, 200);
    this.#desk.answer(attemptId, ok, said || (result.reason ?? 'the fence agent failed'), nowMs);
    return true;
  }

  nextDeadlineMs(): number {
    const { nowMs } = this.#context;
    const untilMs = this.#orderedUntilMs ?? NEVER;
    const endMs = untilMs > nowMs ? untilMs : NEVER;
    return Math.min(this.#desk.nextDeadlineMs(), this.#look?.dueMs ?? NEVER, endMs);
  }

  #failed(reason: string): void {
    const { nowMs, wallMs } = this.#context;
    this.problem = { reason, atMs: wallMs, failures: (this.problem?.failures ?? 0) + 1 };
    this.#look = { runId: undefined, dueMs: nowMs + LOOK_PAUSE_MS, answered: false };
  }

  /** After a failure: once the device has answered, and the other one was given time to be heard. */
  #isDue(target: string): boolean {
    const look = this.#look;
    if (!look) return true;
    const { nowMs } = this.#context;
    if (nowMs < look.dueMs) return false;
    if (!look.answered) {
      this.#ask(target);
      return false;
    }
    // It answers and yet did not obey: the waits between orders grow.
    const retryAtMs = this.#desk.retryAtMs(target);
    this.#look = retryAtMs > nowMs ? { ...look, dueMs: retryAtMs } : undefined;
    return this.#look === undefined;
  }

  #ask(target: string): void {
    const devices = this.#powerDevices(target).filter((each) =>
      this.#mayRun(each, this.#context.options.name),
    );
    // In turn, since a later level must be reached also while the device of the first one stays dead.
    const device = devices[this.#questions++ % devices.length];
    if (!device) return;
    const { agent, parameters } = device;
    const runId = this.#runIds.next();
    this.#look = { runId, dueMs: NEVER, answered: false };
    const run = { runId, agent, action: 'monitor', parameters, timeoutMs: LOOK_TIMEOUT_MS };
    this.#context.outbox.emit({ kind: 'runFence', run });
  }
}
