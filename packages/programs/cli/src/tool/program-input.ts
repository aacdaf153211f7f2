import { readFileBytes, readStandardInput } from '@holdfast/admin';

/**
 * Supplies input files to a Pacemaker-compatible program, which reads them synchronously before changing anything. If
 * the program requests standard input, the run is aborted, the input is read, and the program is run again.
 */
export class ProgramInput {
  #text: string | undefined;
  #isWanted = false;

  /** Returns the text of a file, or for `-` of standard input. */
  readonly read = (path: string): string => {
    if (path !== '-') return readFileBytes(path).toString('utf8');
    this.#isWanted = true;
    if (this.#text === undefined) throw new Error('standard input has not been read yet');
    return this.#text;
  };

  /** Runs a program that uses `read`, and runs it a second time if it requested standard input. */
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
