import { BASE_CIB, EMPTY_CIB, PCS_CIB } from './base-cib.ts';
import { differenceOf, differentObjects } from './compare-results.ts';
import {
  FAMILIES,
  type Family,
  type FamilyOfLines,
  generateLines,
  type InvocationMode,
} from './generate-lines.ts';
import { InProcessTools } from './in-process-tools.ts';
import { isIntentional } from './intentional-differences.ts';
import { ProcessRunner } from './process-runner.ts';
import {
  CRMSH,
  CRMSH_PROMPT,
  INSTALLED_PCS,
  OUR_CRM,
  OUR_PCS,
  OUR_PROMPT,
  OUR_TOOLS,
  PACEMAKER_TOOLS,
  PACEMAKER_TOOLS_ON_NODE,
} from './shell-process.ts';
import { type LineResult, type LineRunner, ShellRunner } from './shell-runner.ts';
import { TOOL_CIB } from './tool-cib.ts';
import type { TypedLine } from './typed-line.ts';

/** An input line with the result of its comparison. */
export interface ComparedLine extends TypedLine {
  /** The kind of difference followed by its details, or undefined if both programs agree. */
  readonly difference: readonly string[] | undefined;
  /** Whether the difference is intentional. */
  readonly isOnPurpose?: boolean;
}

/** The runners for Holdfast and for the original tool, by invocation mode. */
const PAIRS: Readonly<Record<InvocationMode, () => readonly [ours: LineRunner, theirs: LineRunner]>> = {
  shell: () => [new ShellRunner(OUR_CRM), new ShellRunner(CRMSH)],
  crm: () => [new ProcessRunner(OUR_CRM), new ProcessRunner(CRMSH)],
  prompt: () => [
    new ProcessRunner(OUR_PROMPT, { isShell: true }),
    new ProcessRunner(CRMSH_PROMPT, { isShell: true }),
  ],
  tool: () => [new ProcessRunner(OUR_TOOLS), new ProcessRunner(PACEMAKER_TOOLS)],
  option: () => [new InProcessTools(), new ProcessRunner(PACEMAKER_TOOLS_ON_NODE, { isExact: true })],
  pcs: () => [new ProcessRunner(OUR_PCS), new ProcessRunner(INSTALLED_PCS)],
};

/** The invocation modes that need a CIB with more objects than `BASE_CIB`. */
const CIBS: Partial<Record<InvocationMode, string>> = { pcs: PCS_CIB, option: TOOL_CIB };

/** Runs the same lines through the original tool and through Holdfast, and compares the results. */
export class Comparison {
  readonly #ours: LineRunner;
  readonly #theirs: LineRunner;

  constructor(through: InvocationMode = 'shell') {
    [this.#ours, this.#theirs] = PAIRS[through]();
  }

  /** Compares the lines of a seed. Both sides are reset after a difference, so that it is reported only once. */
  run(seed: number, family: Family): AsyncGenerator<ComparedLine> {
    return this.compare(generateLines(seed, family), family);
  }

  /** Compares the given lines of one session. */
  async *compare(lines: readonly TypedLine[], family: Family): AsyncGenerator<ComparedLine> {
    const { at, inRow, whole, through }: FamilyOfLines = FAMILIES[family];
    const cib = whole ? EMPTY_CIB : (CIBS[through ?? 'shell'] ?? BASE_CIB);
    let isFresh = false;
    for (const typed of lines) {
      if (!isFresh) await Promise.all([this.#ours.reset(at, cib), this.#theirs.reset(at, cib)]);
      let difference: readonly string[] | undefined;
      isFresh = false;
      try {
        const answers = await this.#answers(typed.line);
        difference = differenceOf(...answers, typed.isQuestion);
        if (!typed.isQuestion && (await this.#isRefusedLater(difference))) difference = undefined;
        // The original tool partly applies some of the commands that it refuses.
        const keepsState = whole ? differentObjects(...answers).length === 0 : !answers[0].isRefused;
        isFresh = difference === undefined && inRow > 1 && keepsState;
      } catch (error) {
        // The original tool crashes on some lines, which are skipped.
        if (String(error).includes('Traceback')) continue;
        difference = ['no answer', String(error)];
      }
      yield { ...typed, difference, isOnPurpose: isIntentional(typed.line, difference ?? []) };
      if (!isFresh && whole) return;
    }
  }

  /** Returns whether the side that accepted a line would refuse it at commit time. */
  async #isRefusedLater(difference: readonly string[] | undefined): Promise<boolean> {
    if (difference?.[0] === 'refused here') return this.#theirs.isRefusedLater();
    return difference?.[0] === 'taken here' && (await this.#ours.isRefusedLater());
  }

  /** Waits for both sides even if one fails, because late output would be mistaken for the next result. */
  async #answers(line: string): Promise<[LineResult, LineResult]> {
    const [ours, theirs] = await Promise.allSettled([this.#ours.type(line), this.#theirs.type(line)]);
    if (theirs.status === 'rejected') throw theirs.reason;
    if (ours.status === 'rejected') throw ours.reason;
    return [ours.value, theirs.value];
  }

  /** Terminates both shells. */
  async close(): Promise<void> {
    await Promise.all([this.#ours.close(), this.#theirs.close()]);
  }
}
