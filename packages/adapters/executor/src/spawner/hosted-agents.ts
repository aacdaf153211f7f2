import { statSync } from 'node:fs';
import { HOST_DECLINED_CODE, type HostedResponse } from '@holdfast/protocol';
import { AgentHost } from './agent-host.ts';
import { BoundedOutput } from './bounded-output.ts';
import {
  hostedMark,
  hostMark,
  OPERATION_MARK,
  type SpawnReport,
  type SpawnRequest,
} from './spawn-protocol.ts';

/** Response timeout in milliseconds. A fifth of the operation's timeout is used if that is shorter. */
const RESPONSE_TIMEOUT_MS = 1000;
/**
 * Response timeout of the actions of a failover, or half of their timeout if that is shorter. On an overloaded host a
 * new process is slower still, so they are repeated only if the long-lived one seems to hang.
 */
const URGENT_RESPONSE_TIMEOUT_MS = 3000;
/** Monitors per minute of one agent at which a long-lived process (about 50 MiB) starts to pay off. */
const MIN_MONITOR_RATE = 60;
const MINUTE_MS = 60_000;
/** Milliseconds after which a host process is replaced, to bound memory leaks in the agent. */
const MAX_AGE_MS = 60 * MINUTE_MS;
/** Minimum milliseconds between starts of an agent's host process, in case it keeps crashing. */
const RESTART_MS = 1000;

/** An operation in flight that can be cancelled. */
export interface RunningOperation {
  cancel(): void;
  abandon(signal: NodeJS.Signals): void;
}

export interface HostedAgentsOptions {
  readonly baseEnvironment: Readonly<Record<string, string>>;
  /** Runs a request in a separate process. */
  readonly fork: (request: SpawnRequest, onDone: (report: SpawnReport) => void) => RunningOperation;
}

interface Host {
  readonly process: AgentHost;
  /** Version of the agent file, so that an upgraded agent gets a new process. */
  readonly version: string;
  readonly startedAtMs: number;
}

/**
 * Runs monitors in long-lived agent processes. A monitor that does not respond quickly, because it hangs, crashed or is
 * slow, is run again in a separate process with the remaining timeout and full supervision. One faulty resource
 * therefore delays the others by at most a second.
 */
export class HostedAgents {
  readonly #options: HostedAgentsOptions;
  readonly #hosts = new Map<string, Host>();
  /** Resources whose last monitor was slow or had no result. They use separate processes until a monitor is fast. */
  readonly #slowResources = new Set<string>();
  /** Monitors per minute of each agent, as of its latest monitor. */
  readonly #rates = new Map<string, { readonly perMinute: number; readonly atMs: number }>();
  /** Agents whose process must be ready for a failover, however rarely it is used. */
  readonly #kept = new Set<string>();

  constructor(options: HostedAgentsOptions) {
    this.#options = options;
  }

  /** Starts the process of an agent and keeps it. */
  keep(agent: Pick<SpawnRequest, 'file' | 'mark'>): void {
    this.#kept.add(agent.file);
    this.#hostOf(agent);
    this.#hosts.get(agent.file)?.process.keep();
  }

  run(request: SpawnRequest, onDone: (report: SpawnReport) => void): RunningOperation {
    if (request.keepsHost || this.#kept.has(request.file)) this.keep(request);
    const resource = `${request.file} ${request.env.OCF_RESOURCE_INSTANCE}`;
    const responseMs = request.keepsHost
      ? Math.min(URGENT_RESPONSE_TIMEOUT_MS, request.timeoutMs / 2)
      : Math.min(RESPONSE_TIMEOUT_MS, request.timeoutMs / 5);
    const fork = (spentMs: number, isDeclined = false) =>
      this.#options.fork({ ...request, timeoutMs: request.timeoutMs - spentMs }, (report) => {
        const { code, execTimeMs } = report;
        if (code === undefined || (execTimeMs > responseMs && !isDeclined)) this.#slowResources.add(resource);
        else this.#slowResources.delete(resource);
        onDone({ ...report, execTimeMs: execTimeMs + spentMs });
      });
    // A slow separate process, as at boot, is no reason to make a failover wait for another one.
    const isHosted =
      request.keepsHost ||
      ((request.prefersHost || this.#isWorthwhile(request.file)) && !this.#slowResources.has(resource));
    const host = isHosted ? this.#hostOf(request) : undefined;
    if (host === undefined) return fork(0);

    const startMs = performance.now();
    const mark = hostedMark(request.mark);
    let fallback: RunningOperation | undefined;
    const settle = (response: HostedResponse | undefined) => {
      clearTimeout(timer);
      const tookMs = Math.round(performance.now() - startMs);
      const isDeclined = response?.code === HOST_DECLINED_CODE;
      if (response === undefined || isDeclined) fallback = fork(tookMs, isDeclined);
      else onDone(reportOf(request, response, tookMs));
    };
    const timer = setTimeout(() => {
      host.abandon(request.id, mark);
      settle(undefined);
    }, responseMs);
    const environment = { ...request.env, [OPERATION_MARK]: mark };
    host.send({ id: request.id, action: request.args[0] ?? '', environment }, settle);
    return {
      cancel: () => {
        if (fallback !== undefined) {
          fallback.cancel();
          return;
        }
        clearTimeout(timer);
        host.abandon(request.id, mark);
        onDone({ ...EMPTY, id: request.id, cancelled: true });
      },
      abandon: (signal) => {
        clearTimeout(timer);
        if (fallback === undefined) host.abandon(request.id, mark);
        else fallback.abandon(signal);
      },
    };
  }

  /** Counts a monitor of the agent, and returns true while the rate justifies a long-lived process. */
  #isWorthwhile(file: string): boolean {
    if (this.#kept.has(file)) return true;
    const now = performance.now();
    const { perMinute, atMs } = this.#rates.get(file) ?? { perMinute: 0, atMs: now };
    // The rate decays exponentially, so old monitors count less.
    const rate = perMinute * Math.exp((atMs - now) / MINUTE_MS) + 1;
    this.#rates.set(file, { perMinute: rate, atMs: now });
    const host = this.#hosts.get(file);
    if (host === undefined) return rate >= MIN_MONITOR_RATE;
    // Retire the process only below half the threshold, so that it does not flap.
    if (rate >= MIN_MONITOR_RATE / 2) return true;
    host.process.retire();
    this.#hosts.delete(file);
    return false;
  }

  #hostOf({ file, mark }: Pick<SpawnRequest, 'file' | 'mark'>): AgentHost | undefined {
    const version = fileVersion(file);
    const host = this.#hosts.get(file);
    const now = performance.now();
    // A kept process is not replaced for its age, which would happen just when a failover needs it.
    if (host?.version === version && (this.#kept.has(file) || now - host.startedAtMs < MAX_AGE_MS)) {
      if (host.process.state === 'open') return host.process;
      if (host.process.state === 'starting' || now - host.startedAtMs < RESTART_MS) return undefined;
    }
    host?.process.retire();
    // Start the process in the background. This request does not wait for it.
    const environment = { ...this.#options.baseEnvironment, [OPERATION_MARK]: hostMark(mark) };
    const process = new AgentHost(file, environment);
    this.#hosts.set(file, { process, version, startedAtMs: now });
    return undefined;
  }
}

const EMPTY = { type: 'done', execTimeMs: 0, stdout: '', stderr: '' } as const;

function reportOf(request: SpawnRequest, response: HostedResponse, execTimeMs: number): SpawnReport {
  const { id, maxOutputBytes: limitBytes } = request;
  const output = new BoundedOutput({ limitBytes, scanReasons: true });
  output.push(Buffer.from(response.errorOutput));
  const { exitReason } = output;
  const reason = exitReason === undefined ? {} : { exitReason };
  return { ...EMPTY, id, code: response.code, execTimeMs, stderr: output.text(), ...reason };
}

/** Returns a string that changes when the file is replaced or rewritten. */
export function fileVersion(file: string): string {
  try {
    const { ino, mtimeMs, size } = statSync(file);
    return `${ino} ${mtimeMs} ${size}`;
  } catch {
    return '';
  }
}
