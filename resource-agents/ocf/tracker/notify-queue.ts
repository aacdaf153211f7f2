import { type Script, spawnScript } from '../../shared/scripts/script.ts';

interface Notification {
  /** The parameter that has the script. */
  readonly name: string;
  readonly script: Script;
  readonly args: readonly string[];
  /** How long the next script waits for this one. */
  readonly timeoutMs: number;
}

/** Runs notify scripts one after another, so that the script of an earlier state cannot undo that of a later one. */
export class NotifyQueue {
  readonly #log: (message: string) => void;
  #last = Promise.resolve();

  constructor(log: (message: string) => void) {
    this.#log = log;
  }

  add(notification: Notification): void {
    this.#last = this.#last
      .then(() => this.#run(notification))
      .catch((error: Error) => this.#log(`cannot run ${notification.name}: ${error.message}`));
  }

  /** A script that outlasts its timeout is not killed, because it may be running a service in the foreground. */
  async #run({ name, script, args, timeoutMs }: Notification): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    await new Promise((resolve, reject) => {
      spawnScript(script, args).once('exit', resolve).once('error', reject);
      timer = setTimeout(() => {
        this.#log(
          `${name} is still running after ${timeoutMs} ms, and the next script no longer waits for it`,
        );
        resolve(undefined);
      }, timeoutMs);
    }).finally(() => clearTimeout(timer));
  }
}
