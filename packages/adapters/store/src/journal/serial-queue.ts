/**
 * Runs asynchronous tasks one at a time. Node's thread pool for file I/O and compression is small, and the store needs
 * a free thread for every write, so all history I/O is limited to one thread.
 */
export class SerialQueue {
  #last: Promise<unknown> = Promise.resolve();

  run<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#last.then(work);
    this.#last = done.catch(() => undefined);
    return done;
  }
}
