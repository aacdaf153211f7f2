import { createInterface, type Interface } from 'node:readline';
import { PassThrough, type Readable, Writable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { HoldfastError } from '@holdfast/model';

type TerminalInput = Readable & { setRawMode?(isRaw: boolean): unknown };

/**
 * Prompts the user at a terminal, on standard error by default. Lines that are pasted together answer consecutive
 * prompts, and each is echoed only if its prompt is not for a secret.
 */
export class TerminalPrompter {
  readonly #input: TerminalInput;
  readonly #output: Writable;
  readonly #decoder = new StringDecoder('utf8');
  /** Input for the current prompt. */
  readonly #keys = new PassThrough();
  readonly #lines: Interface;
  readonly #answers: AsyncIterator<string>;
  #typed = '';
  #isPrompting = false;
  #isSilent = false;

  constructor(input: TerminalInput = process.stdin, output: Writable = process.stderr) {
    this.#input = input;
    this.#output = output;
    const shown = new Writable({
      write: (chunk, _encoding, done) => {
        if (!this.#isSilent) output.write(chunk);
        done();
      },
    });
    // History is disabled so that a password cannot be recalled with the arrow keys.
    this.#lines = createInterface({ input: this.#keys, output: shown, terminal: true, historySize: 0 });
    this.#answers = this.#lines[Symbol.asyncIterator]();
    input.setRawMode?.(true);
    input.on('data', this.#onData);
    input.on('end', this.#onEnd);
  }

  /** Prompts for one line. @throws HoldfastError USAGE if the user cancels with Ctrl-C or Ctrl-D */
  readonly ask = async (question: string, isSecret = false): Promise<string> => {
    this.#lines.setPrompt(question);
    this.#lines.prompt();
    this.#isSilent = isSecret;
    this.#isPrompting = true;
    this.#forwardInput();
    const { done, value } = await this.#answers.next();
    this.#isSilent = false;
    // No newline was echoed, because the input was hidden or cancelled.
    if (isSecret || done) this.#output.write('\n');
    if (done) throw new HoldfastError('USAGE', { problem: 'input was cancelled' });
    return value;
  };

  close(): void {
    this.#lines.close();
    this.#input.off('data', this.#onData);
    this.#input.off('end', this.#onEnd);
    this.#input.setRawMode?.(false);
    this.#input.pause();
  }

  readonly #onData = (chunk: Buffer): void => {
    this.#typed += this.#decoder.write(chunk);
    this.#forwardInput();
  };

  readonly #onEnd = (): void => this.#lines.close();

  /** Forwards buffered input to the current prompt, up to the end of the line. */
  #forwardInput(): void {
    if (!this.#isPrompting || this.#typed === '') return;
    const [line] = /^[^\r\n]*(?:\r\n|\r|\n)/.exec(this.#typed) ?? [];
    this.#keys.write(line ?? this.#typed);
    this.#typed = this.#typed.slice((line ?? this.#typed).length);
    this.#isPrompting = line === undefined;
  }
}
