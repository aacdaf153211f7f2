import { splitLine } from '@holdfast/crmsh-pcs';
import { maskedArguments } from './command-line.ts';

/** What the transcript needs of a shell session. */
export interface TranscribedSession {
  readonly prompt: string;
  readonly isChanged: boolean;
  execute(line: string): Promise<boolean>;
}

interface TypedLine {
  readonly prompt: string;
  /** The line with its secrets masked. */
  readonly text: string;
}

/** Remembers the lines that the shell reads, so that the audit log shows them in place of the shell's own name. */
export class ShellTranscript {
  /** The lines since the first uncommitted change. */
  #uncommitted: TypedLine[] = [];
  #current: TypedLine | undefined;
  /** The beginning of a line that ended with a backslash. It is not masked yet. */
  #unfinished: TypedLine | undefined;

  /** The line that is being executed, after its prompt; undefined if none is. */
  get line(): string | undefined {
    return this.#textAfter([]);
  }

  /** Like `line`, but beginning with the uncommitted lines. */
  get transaction(): string | undefined {
    return this.#textAfter(this.#uncommitted);
  }

  /** Executes a line in the session. A line that fails is not remembered. */
  async execute(session: TranscribedSession, line: string): Promise<boolean> {
    const prompt = this.#unfinished?.prompt ?? session.prompt.trim();
    const whole = (this.#unfinished?.text ?? '') + line;
    const continued = /^(.*)\\\s*$/s.exec(whole)?.[1];
    this.#unfinished = continued === undefined ? undefined : { prompt, text: `${continued} ` };
    if (continued !== undefined || /^\s*(#|$)/.test(whole)) return session.execute(line);
    // The prompt stands for the level, so that the arguments have the positions that they have on a command line.
    const words = maskedArguments([prompt, ...splitLine(whole)]).slice(1);
    const current = { prompt, text: words.join(' ') };
    this.#current = current;
    try {
      const continues = await session.execute(line);
      this.#uncommitted.push(current);
      return continues;
    } finally {
      this.#current = undefined;
      if (!session.isChanged) this.#uncommitted = [];
    }
  }

  #textAfter(earlier: readonly TypedLine[]): string | undefined {
    if (this.#current === undefined) return undefined;
    const { prompt } = earlier[0] ?? this.#current;
    return `${prompt} ${[...earlier, this.#current].map(({ text }) => text).join('; ')}`;
  }
}
