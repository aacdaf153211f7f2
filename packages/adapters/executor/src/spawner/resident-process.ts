import { type ChildProcess, spawn } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { statSync } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  CONCURRENT_ACTIONS,
  RESIDENT_ACTION,
  type ResidentMessage,
  type ResidentRequest,
} from '@holdfast/protocol';
import type { Child } from './posix-spawn.ts';

/** Node.js can hang at startup if it gets only some of its threads. */
const STARTUP_LIMIT_MS = 20_000;
/** The age at which a process is replaced, to bound memory leaks in the agent. */
const MAX_AGE_MS = 60 * 60_000;
const EXIT_MS = 1000;
const OUTPUTS = ['stdout', 'stderr'] as const;

/** The part of the process's output that belongs to one action. A stream would cost as much as the rest of a monitor. */
class ActionOutput extends EventEmitter {
  end(text = ''): void {
    if (text !== '') this.emit('data', Buffer.from(text));
    this.emit('close');
    this.destroy();
  }

  destroy(): void {
    this.removeAllListeners();
  }
}

/** One action in a resident process. To its supervision it looks like a process that runs only this action. */
class ResidentAction extends EventEmitter implements Child {
  readonly stdin = null;
  readonly stdout = new ActionOutput();
  readonly stderr = new ActionOutput();
  readonly request: ResidentRequest;
  readonly pid: number | undefined;
  readonly kill: Child['kill'];
  hasBegun = false;
  #hasEnded = false;

  constructor(child: ChildProcess, request: ResidentRequest) {
    super();
    this.request = request;
    this.pid = child.pid;
    this.kill = (signal) => child.kill(signal);
  }

  async complete(code: number, reasonLine: string): Promise<void> {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    // The output was written before the result, but possibly after the last poll. One more lies between two turns.
    await nextTurn();
    await nextTurn();
    this.stdout.end();
    this.stderr.end(reasonLine);
    this.emit('exit', code, null);
  }

  exit(code: number | null, signal: string | null): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.emit('exit', code, signal);
  }
}

/** The resident process of an agent. */
export class ResidentProcess {
  readonly #file: string;
  readonly #child: ChildProcess;
  readonly #onChange: () => void;
  readonly #actions = new Map<number, ResidentAction>();
  readonly #startedAtMs = performance.now();
  readonly #startup = setTimeout(() => this.end(), STARTUP_LIMIT_MS);
  /** The versions of the launcher and of the program, by their paths. */
  readonly #versions = new Map<string, string>();
  #isRetired = false;
  hasBeenReady = false;
  idleSinceMs = this.#startedAtMs;

  /**
   * @param onChange is called when the process has become ready, has become idle, or has ended
   * @throws Error if the host is out of memory
   */
  constructor(file: string, env: Readonly<Record<string, string>>, onChange: () => void) {
    this.#file = file;
    this.#onChange = onChange;
    this.#versions.set(file, versionOf(file));
    const stdio = ['ignore', 'pipe', 'pipe', 'ipc'] as const;
    this.#child = spawn(file, [RESIDENT_ACTION], { detached: true, stdio: [...stdio], env, cwd: '/' });
    for (const name of OUTPUTS) {
      const outputs = () => [...this.#actions.values()].map((action) => action[name]);
      // The streams are missing if there were no descriptors for them.
      this.#child[name]?.on('data', (chunk: Buffer) => {
        for (const output of outputs()) output.emit('data', chunk);
      });
      this.#child[name]?.on('close', () => {
        for (const output of outputs()) output.end();
      });
    }
    this.#child.on('message', (message: ResidentMessage) => this.#receive(message));
    this.#child.on('error', () => this.end());
    this.#child.on('exit', (code, signal) => {
      for (const action of this.#actions.values()) action.exit(code, signal);
      this.end();
    });
  }

  /** Whether the process has ended, or only completes its present actions. */
  get isRetired(): boolean {
    return this.#isRetired;
  }

  get isIdle(): boolean {
    return this.hasBeenReady && !this.#isRetired && this.#actions.size === 0;
  }

  get isAged(): boolean {
    return performance.now() - this.#startedAtMs > MAX_AGE_MS;
  }

  /** Whether the agent has been updated since the process loaded it. */
  get isOutdated(): boolean {
    return [...this.#versions].some(([path, version]) => versionOf(path) !== version);
  }

  accepts(action: string): boolean {
    if (this.isIdle) return true;
    const all = [action, ...this.#actions.values().map(({ request }) => request.action)];
    return this.hasBeenReady && !this.#isRetired && all.every((each) => CONCURRENT_ACTIONS.has(each));
  }

  /** Reserves the process for an action. The caller must `release` it. */
  take(request: ResidentRequest): ResidentAction {
    const action = new ResidentAction(this.#child, request);
    this.#actions.set(request.id, action);
    return action;
  }

  begin({ request }: ResidentAction): void {
    // If the process has died, the action learns of its exit.
    this.#child.send(request, () => undefined);
  }

  release(action: ResidentAction): void {
    this.#actions.delete(action.request.id);
    this.idleSinceMs = performance.now();
    if (this.#isRetired) this.end();
    else this.#onChange();
  }

  /** Takes no further action, and ends the process once it has none. Whatever its actions have started stays. */
  end(): void {
    clearTimeout(this.#startup);
    this.#isRetired = true;
    if (this.#actions.size === 0) {
      // The process may hand background work over as it exits.
      if (this.#child.connected) this.#child.disconnect();
      setTimeout(() => this.#child.kill('SIGKILL'), EXIT_MS);
      // A service may have inherited the pipes.
      for (const name of OUTPUTS) this.#child[name]?.destroy();
    }
    this.#onChange();
  }

  #receive(message: ResidentMessage): void {
    if (message.type === 'ready') {
      clearTimeout(this.#startup);
      if (message.program !== this.#file) this.#versions.set(message.program, versionOf(message.program));
      this.hasBeenReady = true;
      this.#onChange();
      return;
    }
    const action = this.#actions.get(message.id);
    if (action === undefined) return;
    action.hasBegun = true;
    if (message.type === 'done') void action.complete(message.code, message.reasonLine);
  }
}

/** Returns a string that changes when the file is replaced, is rewritten or loses a permission. */
function versionOf(file: string): string {
  try {
    const { ino, ctimeMs, size } = statSync(file);
    return `${ino} ${ctimeMs} ${size}`;
  } catch {
    return '';
  }
}
