import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExpectStatic } from 'vitest';
import { JOIN_PROMPT, withToken } from '../../../harness/guide-steps.ts';
import { ROOT } from '../../../harness/paths.ts';
import { pause, scaled } from '../../../harness/timing.ts';

const IS_REWRITING = process.env.HOLDFAST_REWRITE === '1';
/** How long a command that only reads is repeated until it prints what the page shows. Milliseconds. */
const SETTLE_MS = IS_REWRITING ? 3000 : scaled(45_000);
const READS_ONLY =
  /^(holdfast (status(?! --wait)|history|node list|resource why|cluster check$)|systemctl is-)/;
/** These report a finding with their exit code. Any other command must succeed, unless the page shows its error. */
const MAY_FAIL = /^(systemctl is-active|holdfast cluster check)/;
const FAILED = 'COMMAND_FAILED';
const PROMPT = /^(m\d)# (.*)$/;

/** What differs from run to run. */
const MASKS: readonly (readonly [RegExp, string])[] = [
  [/(\b(\d{4}-)?\d\d-\d\d[ T])?\d\d:\d\d:\d\d|\d{4}\/\d\d\/\d\d/g, 'TIME'],
  [/\b(\d+ min )?\d+(\.\d+)? ?(ms|s|min)\b/g, 'DURATION'],
  [/\b[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}\b/g, 'UUID'],
  [/\[[\w.:-]+\]|\b\d+#\d+/g, 'ID'],
  [/\bleader: m\d|failed on m\d, and also on m\d, m\d/g, 'NODES'],
];

interface Step {
  readonly section: string;
  readonly node: string;
  readonly command: string;
  /** The lines that the page shows after the command. */
  shown: string[];
  hasRun: boolean;
}

/** Runs a command line on a node, and returns what it prints. */
type Shell = (node: string, line: string) => Promise<string>;

/**
 * The `console` blocks of a page of the manual. In a block, `m1# COMMAND` is a command, and the lines up to the next
 * one are its output, in which a line `...` stands for any text. With HOLDFAST_REWRITE=1, output that differs is
 * written to the page in full.
 */
export class Transcript {
  readonly #path: string;
  readonly #expect: ExpectStatic;
  readonly #parts: (string | Step)[] = [];
  /** The real values of the page's example values, such as `TOKEN`. */
  readonly values = new Map<string, string>();

  /** @param expect that of the test's context, because the tests are concurrent */
  constructor(page: string, expect: ExpectStatic) {
    this.#expect = expect;
    this.#path = join(ROOT, 'docs', page);
    let section = '';
    let isInBlock = false;
    let step: Step | undefined;
    for (const line of readFileSync(this.#path, 'utf8').split('\n')) {
      if (line.startsWith('```')) [isInBlock, step] = [line === '```console', undefined];
      section = /^##+ (?:\d+\. )?(.*)/.exec(line)?.[1] ?? section;
      const [, node, command = ''] = (isInBlock && PROMPT.exec(line)) || [];
      if (node) {
        step = { section, node, command, shown: [], hasRun: false };
        this.#parts.push(step);
      } else (step?.shown ?? this.#parts).push(line);
    }
  }

  /** The commands that have not been run. */
  get remaining(): string[] {
    return this.#steps.filter(({ hasRun }) => !hasRun).map(({ command }) => command);
  }

  /** Runs the commands under a heading, or the next `count` of them, and compares their output. */
  async run(shell: Shell, section: string, count?: number): Promise<void> {
    const steps = this.#steps.filter((each) => each.section === section && (!count || !each.hasRun));
    this.#expect(steps, `commands under "${section}"`).not.toEqual([]);
    for (const step of steps.slice(0, count)) await this.#runStep(shell, step);
  }

  get #steps(): Step[] {
    return this.#parts.filter((part) => typeof part !== 'string');
  }

  async #runStep(shell: Shell, step: Step): Promise<void> {
    const deadlineMs = performance.now() + (READS_ONLY.test(step.command) ? SETTLE_MS : 0);
    let printed = await this.#type(shell, step);
    while (!matches(step.shown, printed) && performance.now() < deadlineMs) {
      await pause(3000);
      printed = await this.#type(shell, step);
    }
    step.hasRun = true;
    if (matches(step.shown, printed)) return;
    if (!IS_REWRITING) {
      this.#expect.soft(printed, `${step.section}: ${step.command}`).toBe(step.shown.join('\n'));
      return;
    }
    step.shown = printed === '' ? [] : printed.split('\n');
    const lines = this.#parts.flatMap((part) =>
      typeof part === 'string' ? part : [`${part.node}# ${part.command}`, ...part.shown],
    );
    writeFileSync(this.#path, lines.join('\n'));
  }

  async #type(shell: Shell, { node, command, shown }: Step): Promise<string> {
    const line = [...this.values].reduce(
      (text, [example, real]) => text.replaceAll(example, real),
      withToken(command, 'TOKEN'),
    );
    const mayFail = MAY_FAIL.test(command) || shown[0]?.startsWith('error:');
    const printed = (await shell(node, mayFail ? line : `${line} || echo ${FAILED}`)).trimEnd();
    if (printed.endsWith(FAILED)) throw new Error(`${node}# ${command}\n${printed}`);
    const [, token] = /^holdfast cluster join (\S+)$/m.exec(printed) ?? [];
    if (token) this.values.set('TOKEN', token);
    // The page shows a terminal, which gets the token without the command, and has a prompt.
    const asOnTerminal =
      shown[0] === JOIN_PROMPT
        ? `${JOIN_PROMPT}\n${printed}`
        : printed.replace(/^holdfast cluster join (?=\S+$)/m, '');
    return [...this.values].reduce((text, [example, real]) => text.replaceAll(real, example), asOnTerminal);
  }
}

function matches(shown: readonly string[], printed: string): boolean {
  const pieces = shown.join('\n').split(/^ *\.\.\.$/m);
  const pattern = pieces.map((piece) => masked(piece).replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')).join('.*');
  return new RegExp(`^${pattern}$`).test(masked(printed));
}

/** Line breaks are ignored, because a longer duration can move one. */
function masked(text: string): string {
  const words = text.trim().replace(/\s+/g, ' ');
  return MASKS.reduce((result, [pattern, mask]) => result.replace(pattern, mask), words);
}
