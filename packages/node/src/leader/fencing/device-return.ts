import type { FenceDevice } from '@holdfast/fencing';
import { NEVER } from '@holdfast/ports';
import type { NodeContext } from '../../node-context.ts';
import { ANSWER_GRACE_MS, askDevice, type DeviceQuestion, endQuestion } from './device-question.ts';

/** First attempt id of these checks: above any that fencing reaches in a term, below those of periodic checks. */
const FIRST_ATTEMPT = 2 ** 39;

/** The checks that delay a fencing retry for one target. */
interface Wait {
  questions: readonly DeviceQuestion[];
  /** When to retry. A device that has not responded by then is down, so fencing is as harmless as a check. */
  orderAtMs: number;
  /** Time that the target gets to reconnect once a device responds, in milliseconds. */
  readonly patienceMs: number;
}

/**
 * Checks whether fence devices respond before failed fencing is retried. If they do, the network has often just come
 * back, for example a switch that had also cut off the target, so the target gets time to reconnect.
 */
export class DeviceReturn {
  readonly #context: NodeContext;
  readonly #waits = new Map<string, Wait>();
  #attempt = FIRST_ATTEMPT;

  constructor(context: NodeContext) {
    this.#context = context;
  }

  /** Starts checking each device from its given node. `patienceMs` is the delay from a response to the retry. */
  ask(
    target: string,
    devices: readonly { readonly device: FenceDevice; readonly member: string }[],
    patienceMs: number,
  ): void {
    const questions = devices.map((each) => ({ attempt: this.#attempt++, ...each }));
    const longestMs = Math.max(0, ...devices.map(({ device }) => device.monitor.timeoutMs + ANSWER_GRACE_MS));
    this.#waits.set(target, { questions, orderAtMs: this.#context.nowMs + longestMs, patienceMs });
    for (const question of questions) askDevice(this.#context, question);
  }

  /** Returns true once fencing may be retried. */
  isOver(target: string): boolean {
    return this.#context.nowMs >= (this.#waits.get(target)?.orderAtMs ?? 0);
  }

  /** Cancels the remaining checks for a target, because many devices allow only one session at a time. */
  end(target: string): void {
    for (const question of this.#waits.get(target)?.questions ?? []) endQuestion(this.#context, question);
    this.#waits.delete(target);
  }

  /** Handles a check result. Returns false if the attempt id belongs to a fencing attempt instead. */
  answered(attempt: number, ok: boolean): boolean {
    const { nowMs } = this.#context;
    for (const wait of this.#waits.values()) {
      const left = wait.questions.filter((each) => each.attempt !== attempt);
      if (left.length === wait.questions.length) continue;
      wait.questions = ok ? [] : left;
      if (ok) {
        wait.orderAtMs = nowMs + wait.patienceMs;
        for (const question of left) endQuestion(this.#context, question);
      } else if (left.length === 0) wait.orderAtMs = nowMs;
    }
    return attempt >= FIRST_ATTEMPT;
  }

  nextDeadlineMs(): number {
    let soonestMs = NEVER;
    for (const { orderAtMs } of this.#waits.values()) soonestMs = Math.min(soonestMs, orderAtMs);
    return soonestMs;
  }
}
