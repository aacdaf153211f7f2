import { type ChildProcess, spawn } from 'node:child_process';
import { PRESTART_ACTION, type PrestartedAction } from '@holdfast/protocol';
import { fileVersion } from './hosted-agents.ts';
import { OPERATION_MARK, type PrestartRequest, prestartMark, type SpawnRequest } from './spawn-protocol.ts';

/** Milliseconds before the pool is refilled, so that process startup does not compete with a failover. */
const REFILL_MS = 700;
/** Idle milliseconds after which a pool shrinks to the one process that a node needs to take a resource over. */
const IDLE_MS = 5 * 60_000;

interface Pool {
  readonly version: string;
  /** Idle processes. The value is true once the process has loaded the agent. */
  readonly waiting: Map<ChildProcess, boolean>;
  readonly refill: NodeJS.Timeout;
  readonly idle: NodeJS.Timeout;
}

/**
 * Keeps pools of agent processes that have loaded their code and wait for an action. Each runs one action and exits, so
 * it is supervised like any other operation. An idle process exits when its stdin closes, which happens when the
 * spawner exits.
 */
export class PrestartedAgents {
  readonly #baseEnvironment: Readonly<Record<string, string>>;
  readonly #pools = new Map<string, Pool>();

  constructor(baseEnvironment: Readonly<Record<string, string>>) {
    this.#baseEnvironment = baseEnvironment;
  }

  /** Fills an agent's pool soon, and returns it. */
  keep({ file, count, mark }: Omit<PrestartRequest, 'type'>): Pool {
    const version = fileVersion(file);
    // Discard the pool if the agent was upgraded, since its processes have loaded the old code.
    if (this.#pools.get(file)?.version !== version) this.#close(file);
    const pool = this.#pools.get(file) ?? this.#open({ file, count, mark: prestartMark(mark) }, version);
    pool.refill.refresh();
    pool.idle.refresh();
    return pool;
  }

  /** Takes an idle process of the request's agent from the pool. Returns undefined if none is ready. */
  take({ file, mark, prestarted: count = 0 }: SpawnRequest): ChildProcess | undefined {
    const pool = this.keep({ file, count, mark });
    const [child] = [...pool.waiting].find(([, isReady]) => isReady) ?? [];
    if (child) pool.waiting.delete(child);
    return child;
  }

  /** Runs an action without supervising or waiting for it, as if the agent had backgrounded it. */
  runInBackground(request: SpawnRequest): void {
    const child = this.take(request) ?? this.#start(request.file, prestartMark(request.mark));
    child?.stdout?.resume();
    child?.stderr?.resume();
    child?.stdin?.on('error', () => {}).end(actionInput(request));
  }

  #open({ file, count, mark }: Omit<PrestartRequest, 'type'>, version: string): Pool {
    const waiting = new Map<ChildProcess, boolean>();
    const fill = () => {
      for (let size = waiting.size; size < count; size++) {
        const child = this.#start(file, mark);
        if (!child?.stdout) return;
        waiting.set(child, false);
        const drop = () => waiting.delete(child);
        child.on('error', drop).on('exit', drop);
        child.stdout.once('data', () => waiting.has(child) && waiting.set(child, true));
      }
    };
    const shrink = () => {
      for (const child of [...waiting.keys()].slice(1)) {
        waiting.delete(child);
        child.kill('SIGKILL');
      }
    };
    const pool = {
      version,
      waiting,
      refill: setTimeout(fill, REFILL_MS),
      idle: setTimeout(shrink, IDLE_MS),
    };
    this.#pools.set(file, pool);
    return pool;
  }

  /** Spawns an idle process. Returns undefined if the host is out of memory or file descriptors. */
  #start(file: string, mark: string): ChildProcess | undefined {
    try {
      const env = { ...this.#baseEnvironment, [OPERATION_MARK]: mark };
      return spawn(file, [PRESTART_ACTION], { detached: true, env, cwd: '/' }).on('error', () => {});
    } catch {
      return undefined;
    }
  }

  #close(file: string): void {
    const pool = this.#pools.get(file);
    if (!pool) return;
    this.#pools.delete(file);
    clearTimeout(pool.refill);
    clearTimeout(pool.idle);
    for (const child of pool.waiting.keys()) child.kill('SIGKILL');
  }
}

/** Builds the stdin message that makes a prestarted process run a request. */
export function actionInput({ args, env, mark }: SpawnRequest): string {
  const action: PrestartedAction = { action: args[0] ?? '', environment: { ...env, [OPERATION_MARK]: mark } };
  return JSON.stringify(action);
}
