import { createInterface, type ReadLineOptions } from 'node:readline/promises';
import { HISTORY_LINES } from './shell-files.ts';

/** A line, Ctrl-C, or the end of the input, as after Ctrl-D. */
export type Typed = { readonly line: string } | 'interrupt' | 'end';

/** Thrown when the user answers a question with Ctrl-C or Ctrl-D, which means neither yes nor no. */
export class QuestionCancelled extends Error {}

/** Reads commands. Between two reads the terminal is released, so that an editor or another prompt gets every key. */
export class ShellTerminal {
  readonly #options: Partial<ReadLineOptions>;
  /** The further lines of a pasted text, and its last line if that is incomplete. */
  #ahead: Input = { typed: [], rest: '' };

  /** @param history the earlier lines, newest first; readline adds to this array */
  constructor(history: string[], suggest: (line: string) => Promise<string[]>) {
    const completer = async (line: string): Promise<[string[], string]> => {
      const found = await suggest(line).catch(() => []);
      const words = found.map((each) => (found.length === 1 && !/[=:]$/.test(each) ? `${each} ` : each));
      return [words, line.split(/\s+/).at(-1) ?? ''];
    };
    this.#options = { history, historySize: HISTORY_LINES, completer };
  }

  async read(prompt: string): Promise<Typed> {
    if (this.#ahead.typed.length === 0)
      this.#ahead = await readInput(prompt, this.#options, this.#ahead.rest);
    return this.#ahead.typed.shift() ?? 'end';
  }
}

/** Asks until the answer is yes or no, because a stray key must not discard anything. @throws QuestionCancelled */
export async function askYesOrNo(question: string): Promise<boolean> {
  for (;;) {
    const [answer] = (await readInput(`${question} (y/n) `)).typed;
    if (typeof answer !== 'object') throw new QuestionCancelled('cancelled');
    if (/^\s*(y|yes|n|no)\s*$/i.test(answer.line)) return /y/i.test(answer.line);
  }
}

interface Input {
  readonly typed: Typed[];
  readonly rest: string;
}

/** Waits for a line or key, and returns it with everything that arrived together with it. */
async function readInput(prompt: string, options: Partial<ReadLineOptions> = {}, begun = ''): Promise<Input> {
  if (!process.stdin.readable) return { typed: ['end'], rest: '' };
  const lines = createInterface({
    ...options,
    input: process.stdin,
    output: process.stdout,
    terminal: true,
    prompt,
  });
  const typed: Typed[] = [];
  const { promise: arrived, resolve } = Promise.withResolvers<void>();
  const take = (each: Typed): void => {
    if (typeof each === 'string') process.stdout.write('\n');
    typed.push(each);
    resolve();
  };
  const onClose = (): void => take('end');
  lines.on('line', (line) => take({ line }));
  lines.on('close', onClose);
  lines.on('SIGINT', () => {
    // Empty the line, or it would become the beginning of the next one.
    for (const name of ['e', 'u']) lines.write('', { ctrl: true, name });
    take('interrupt');
  });
  // After Ctrl-Z and `fg`, readline leaves the input paused, and the process would exit.
  lines.on('SIGCONT', () => lines.resume());
  lines.prompt();
  if (begun !== '') lines.write(begun);
  await arrived;
  const rest = lines.line;
  lines.off('close', onClose).close();
  return { typed, rest };
}
