import type { FenceDevice } from '@holdfast/fencing';
import { NEVER } from '@holdfast/ports';
import type { NodeContext } from '../../node-context.ts';
import { ANSWER_GRACE_MS, askDevice, type DeviceQuestion, endQuestion } from './device-question.ts';

/** Numbers of these questions: above those that fencing comes to in one term, and below those of trials. */
const FIRST_ATTEMPT = 2 ** 39;

/** Wait for an order about one target. */
interface Wait {
  questions: readonly DeviceQuestion[];
  /** Time of the order: without an answer until then they are away, and an order does as little harm as a question. */
  orderAtMs: number;
  /** Time that the target has to be heard once one of them answers. Milliseconds. */
  readonly patienceMs: number;
}

/**
 * Devices that could not put a machine out of action are asked whether they answer before they are told to do so again.
 * Where they do, the way to them has often just come back, with a switch that had cut off the machine as well: it gets
 * time to be heard.
 */
export class DeviceReturn {
  readonly #context: NodeContext;
  readonly #waits = new Map<string, Wait>();
  #attempt = FIRST_ATTEMPT;

  constructor(context: NodeContext) {
    this.#context = context;
  }

  /** @param devices with the member that is to ask each; @param patienceMs from an answer to the order */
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

  /** True once the order may be given. */
  isOver(target: string): boolean {
    return this.#context.nowMs >= (this.#waits.get(target)?.orderAtMs ?? 0);
  }

  /** Nothing is waited for any more: many devices speak with one at a time. */
  end(target: string): void {
    for (const question of this.#waits.get(target)?.questions ?? []) endQuestion(this.#context, question);
    this.#waits.delete(target);
  }

  /** Returns whether the answer is to one of these questions. */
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
