import { readFileSync } from 'node:fs';
import { readStandardInput } from '@holdfast/admin';

/**
 * Input files of a Pacemaker-compatible program, which reads them synchronously and before it changes anything.
 * Standard input is consumed only if the program requests it; the program is then run again with that input.
 */
export class ProgramInput {
  #text: string | undefined;
  #isWanted = false;

  /** Returns the text of a file, or for `-` of standard input. */
  readonly read = (path: string): string => {
    if (path !== '-') return readFileSync(path, 'utf8');
    this.#isWanted = true;
    if (this.#text === undefined) throw new Error('standard input has not been read yet');
    return this.#text;
  };

  /** Runs a program that uses `read`. */
  async supply<Answer>(run: () => Promise<Answer>): Promise<Answer> {
    try {
      const answer = await run();
      if (!this.#isWanted) return answer;
    } catch (error) {
      if (!this.#isWanted) throw error;
    }
    this.#text = (await readStandardInput()).toString('utf8');
    return run();
  }
}
