import { execFile } from 'node:child_process';

/** Time limit of one query to the name service. A user's name needs one query, and the groups need two. */
const QUERY_TIMEOUT_MS = 2500;
/** Maximum number of concurrent queries. Further ones fail. */
const MAX_QUERIES = 32;
/** How long a result or failure is cached, and so the longest delay until a group change takes effect. */
const CACHE_MS = 10_000;
/** `getent group` also prints the members, of which a directory service may have many. */
const MAX_OUTPUT_BYTES = 16 * 1024 * 1024;
/** The exit code of getent if an entry does not exist. */
const NOT_FOUND = 2;

export interface SystemUsersOptions {
  /** @default /usr/bin/getent */
  readonly program?: string;
  /** @default 2,500 */
  readonly timeoutMs?: number;
}

/**
 * Looks up users and groups, local or from a directory service. The queries run in `getent`, which can be killed. In
 * this process, a hung query would keep a thread of the pool that the store needs, and would even prevent an exit.
 */
export class SystemUsers {
  readonly #options: SystemUsersOptions;
  readonly #cache = new Map<string, Promise<string[]>>();
  #running = 0;

  constructor(options: SystemUsersOptions = {}) {
    this.#options = options;
  }

  /** Returns the name of a user, or null if there is no such user. Rejects if the name service gives no answer. */
  async nameOf(uid: number): Promise<string | null> {
    if (uid === 0) return 'root';
    const [entry] = await this.#query('passwd', [String(uid)]);
    return entry === undefined ? null : nameIn(entry);
  }

  /**
   * Returns the groups that list the user as a member. The primary group is included only if it lists the user too.
   * Rejects if the name service gives no answer.
   */
  async groupsOf(name: string): Promise<string[]> {
    const [entry] = await this.#query('initgroups', [name]);
    if (!entry?.startsWith(name)) throw new Error(`cannot look up the groups of ${name}`);
    const ids = entry.slice(name.length).match(/\d+/g);
    return ids ? (await this.#query('group', ids)).map(nameIn) : [];
  }

  #query(database: string, keys: readonly string[]): Promise<string[]> {
    const args = ['--', database, ...keys];
    const id = args.join(' ');
    const known = this.#cache.get(id);
    if (known) return known;
    if (this.#running >= MAX_QUERIES) return Promise.reject(new Error('too many lookups are in progress'));
    const lines = this.#run(args).finally(() => {
      this.#running--;
      setTimeout(() => this.#cache.delete(id), CACHE_MS).unref();
    });
    this.#running++;
    this.#cache.set(id, lines);
    return lines;
  }

  #run(args: readonly string[]): Promise<string[]> {
    const { program = '/usr/bin/getent', timeoutMs: timeout = QUERY_TIMEOUT_MS } = this.#options;
    return new Promise((resolve, reject) => {
      const options = { timeout, killSignal: 'SIGKILL', maxBuffer: MAX_OUTPUT_BYTES } as const;
      const child = execFile(program, args, options, (error, output) => {
        // After a timeout the output is discarded, even if the program had just exited by itself.
        if (child.killed || (error && error.code !== NOT_FOUND))
          reject(error ?? new Error('the lookup timed out'));
        else resolve(output.split('\n').filter((line) => line !== ''));
      });
    });
  }
}

function nameIn(entry: string): string {
  return entry.slice(0, entry.indexOf(':'));
}
