import { statSync } from 'node:fs';
import type { HostedAnswer } from '@holdfast/model';
import { AgentHost } from './agent-host.ts';
import { BoundedOutput } from './bounded-output.ts';
import {
  hostedMark,
  hostMark,
  OPERATION_MARK,
  type SpawnReport,
  type SpawnRequest,
} from './spawn-protocol.ts';

/** Longest time for an answer; a fifth of the time of the operation, where that is shorter. Milliseconds. */
const ANSWER_MS = 1000;
/** Monitors of one agent in a minute from which on a process that stays, some 50 MiB, costs less than it saves. */
const WORTHWHILE = 60;
const MINUTE_MS = 60_000;
/** Longest life of a process that stays: what an agent collects in its memory ends with it. Milliseconds. */
const LIFE_MS = 60 * MINUTE_MS;
/** Between two starts of a process for the same agent, should it end over and over. Milliseconds. */
const RESTART_MS = 1000;

/** An operation that can be ended early. */
export interface RunningOperation {
  cancel(): void;
  abandon(signal: NodeJS.Signals): void;
}

export interface HostedAgentsOptions {
  readonly baseEnvironment: Readonly<Record<string, string>>;
  /** Runs a request in a process of its own. */
  readonly fork: (request: SpawnRequest, onDone: (report: SpawnReport) => void) => RunningOperation;
}

interface Host {
  readonly process: AgentHost;
  /** Of the agent's file: an upgraded agent gets a new process. */
  readonly version: string;
  readonly startedAtMs: number;
}

/**
 * Has monitors answered by processes that stay. Only answers count: whatever gives none in a short time, because it
 * hangs, has crashed or is slow, is run again in a process of its own, with the rest of its time and all that a run has
 * of limits, signals and marks. So trouble of one resource costs the others a second at most.
 */
export class HostedAgents {
  readonly #options: HostedAgentsOptions;
  readonly #hosts = new Map<string, Host>();
  /** Resources without an answer the last time: they have processes of their own until those are quick. */
  readonly #apart = new Set<string>();
  /** Monitors of each agent in a minute, as of the last one. */
  readonly #rates = new Map<string, { readonly perMinute: number; readonly atMs: number }>();

  constructor(options: HostedAgentsOptions) {
    this.#options = options;
  }

  run(request: SpawnRequest, onDone: (report: SpawnReport) => void): RunningOperation {
    const resource = `${request.file} ${request.env.OCF_RESOURCE_INSTANCE}`;
    const answerMs = Math.min(ANSWER_MS, request.timeoutMs / 5);
    const fork = (spentMs: number) =>
      this.#options.fork({ ...request, timeoutMs: request.timeoutMs - spentMs }, (report) => {
        const { code, execTimeMs } = report;
        if (code === undefined || execTimeMs > answerMs) this.#apart.add(resource);
        else this.#apart.delete(resource);
        onDone({ ...report, execTimeMs: execTimeMs + spentMs });
      });
    const isHosted = this.#isWorthwhile(request.file) && !this.#apart.has(resource);
    const host = isHosted ? this.#hostOf(request) : undefined;
    if (host === undefined) return fork(0);

    const beganMs = performance.now();
    const mark = hostedMark(request.mark);
    let own: RunningOperation | undefined;
    const settle = (answer: HostedAnswer | undefined) => {
      clearTimeout(timer);
      const tookMs = Math.round(performance.now() - beganMs);
      if (answer === undefined) own = fork(tookMs);
      else onDone(reportOf(request, answer, tookMs));
    };
    const timer = setTimeout(() => {
      host.abandon(request.id, mark);
      settle(undefined);
    }, answerMs);
    const environment = { ...request.env, [OPERATION_MARK]: mark };
    host.ask({ id: request.id, action: request.args[0] ?? '', environment }, settle);
    return {
      cancel: () => {
        if (own !== undefined) {
          own.cancel();
          return;
        }
        clearTimeout(timer);
        host.abandon(request.id, mark);
        onDone({ ...EMPTY, id: request.id, cancelled: true });
      },
      abandon: (signal) => {
        clearTimeout(timer);
        if (own === undefined) host.abandon(request.id, mark);
        else own.abandon(signal);
      },
    };
  }

  /** Counts one more monitor of an agent. True while there are so many that a process is worth it. */
  #isWorthwhile(file: string): boolean {
    const now = performance.now();
    const { perMinute, atMs } = this.#rates.get(file) ?? { perMinute: 0, atMs: now };
    // Those of long ago fade.
    const rate = perMinute * Math.exp((atMs - now) / MINUTE_MS) + 1;
    this.#rates.set(file, { perMinute: rate, atMs: now });
    const host = this.#hosts.get(file);
    if (host === undefined) return rate >= WORTHWHILE;
    // Half of what it takes to begin, so that it does not begin and end again and again.
    if (rate >= WORTHWHILE / 2) return true;
    host.process.retire();
    this.#hosts.delete(file);
    return false;
  }

  #hostOf({ file, mark }: SpawnRequest): AgentHost | undefined {
    const version = fileVersion(file);
    const host = this.#hosts.get(file);
    const now = performance.now();
    if (host?.version === version && now - host.startedAtMs < LIFE_MS) {
      if (host.process.state === 'open') return host.process;
      if (host.process.state === 'starting' || now - host.startedAtMs < RESTART_MS) return undefined;
    }
    host?.process.retire();
    // Nobody waits for its start.
    const environment = { ...this.#options.baseEnvironment, [OPERATION_MARK]: hostMark(mark) };
    const process = new AgentHost(file, environment);
    this.#hosts.set(file, { process, version, startedAtMs: now });
    return undefined;
  }
}

const EMPTY = { type: 'done', execTimeMs: 0, stdout: '', stderr: '' } as const;

function reportOf(request: SpawnRequest, answer: HostedAnswer, execTimeMs: number): SpawnReport {
  const { id, maxOutputBytes: limitBytes } = request;
  const output = new BoundedOutput({ limitBytes, scanReasons: true });
  output.push(Buffer.from(answer.errorOutput));
  const { exitReason } = output;
  const told = exitReason === undefined ? {} : { exitReason };
  return { ...EMPTY, id, code: answer.code, execTimeMs, stderr: output.text(), ...told };
}

/** Changes when a file is replaced or rewritten. */
export function fileVersion(file: string): string {
  try {
    const { ino, mtimeMs, size } = statSync(file);
    return `${ino} ${mtimeMs} ${size}`;
  } catch {
    return '';
  }
}
