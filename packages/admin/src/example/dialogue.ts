import { createInterface, type Interface } from 'node:readline';
import { PassThrough, type Readable, Writable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { HoldfastError } from '@holdfast/model';

/** A terminal, or what stands for one. */
type Keys = Readable & { setRawMode?(isRaw: boolean): unknown };

/**
 * Questions to the person at a terminal, on the output that is not the result. Lines that were pasted together answer
 * one question after the other, and are shown, or not, as that question wants it.
 */
export class Dialogue {
  readonly #input: Keys;
  readonly #output: Writable;
  readonly #decoder = new StringDecoder('utf8');
  /** Keys for the question that is open. */
  readonly #keys = new PassThrough();
  readonly #lines: Interface;
  readonly #answers: AsyncIterator<string>;
  #typed = '';
  #isOpen = false;
  #isSilent = false;

  constructor(input: Keys = process.stdin, output: Writable = process.stderr) {
    this.#input = input;
    this.#output = output;
    const shown = new Writable({
      write: (chunk, _encoding, done) => {
        if (!this.#isSilent) output.write(chunk);
        done();
      },
    });
    // Without history nobody finds a password by the arrow keys.
    this.#lines = createInterface({ input: this.#keys, output: shown, terminal: true, historySize: 0 });
    this.#answers = this.#lines[Symbol.asyncIterator]();
    input.setRawMode?.(true);
    input.on('data', this.#take);
    input.on('end', this.#end);
  }

  /** @throws HoldfastError USAGE when the person ends it with Ctrl-C or Ctrl-D */
  readonly ask = async (question: string, isSecret = false): Promise<string> => {
    this.#lines.setPrompt(question);
    this.#lines.prompt();
    this.#isSilent = isSecret;
    this.#isOpen = true;
    this.#pass();
    const { done, value } = await this.#answers.next();
    this.#isSilent = false;
    // The end of the line was not shown, or there was none.
    if (isSecret || done) this.#output.write('\n');
    if (done) throw new HoldfastError('USAGE', { problem: 'the question was not answered' });
    return value;
  };

  close(): void {
    this.#lines.close();
    this.#input.off('data', this.#take);
    this.#input.off('end', this.#end);
    this.#input.setRawMode?.(false);
    this.#input.pause();
  }

  readonly #take = (chunk: Buffer): void => {
    this.#typed += this.#decoder.write(chunk);
    this.#pass();
  };

  readonly #end = (): void => this.#lines.close();

  /** Passes on what belongs to the open question: up to the end of the line. */
  #pass(): void {
    if (!this.#isOpen || this.#typed === '') return;
    const [line] = /^[^\r\n]*(?:\r\n|\r|\n)/.exec(this.#typed) ?? [];
    this.#keys.write(line ?? this.#typed);
    this.#typed = this.#typed.slice((line ?? this.#typed).length);
    this.#isOpen = line === undefined;
  }
}
