import { type FenceResult, NEVER } from '@holdfast/ports';
import type { FenceAnswer, FenceCommand } from '@holdfast/protocol';
import type { AgentCommand } from './agent-command.ts';

/** Margin added to an agent's timeout before its result counts as lost, in milliseconds. */
const RESPONSE_GRACE_MS = 2000;

/** No leader has this term. It marks the runs on this node's own initiative. */
const OWN_TERM = -1;

/** What `AgentRuns` needs of its node. */
export interface RunPorts {
  readonly self: string;
  nowMs(): number;
  term(): number;
  /** Returns the interval at which a command is sent again; Infinity if a node would run it twice. */
  resendMs(): number;
  isAdmitted(host: string): boolean;
  /** Sends a leader's command. The host runs it only while it has a lease. */
  send(host: string, command: FenceCommand): void;
  /** Runs an agent on this node without a leader. Returns a function that kills it, after which `done` is not called. */
  runHere(command: AgentCommand, done: (result: FenceResult) => void): () => void;
}

/** The end of a run. Only `ok` says that the agent has succeeded (rule 8). */
export interface RunResult {
  readonly ok: boolean;
  readonly problem: string;
  /** The agent's exit code. It is known only for a run without a leader. */
  readonly rcCode?: FenceResult['rcCode'];
}

export interface AgentRun {
  /** Gives up the result. The agent is killed, unless it is fencing for a leader, whose successor adopts its result. */
  cancel(): void;
}

interface Ordered {
  readonly host: string;
  readonly command: FenceCommand;
  readonly done: (result: RunResult) => void;
  readonly lostAtMs: number;
  resendAtMs: number;
}

/** Has fence agents run, on any node for a leader or on this node without one. Each run has exactly one result. */
export class AgentRuns {
  readonly #ports: RunPorts;
  readonly #ordered = new Map<number, Ordered>();
  #lastAttempt = 0;

  constructor(ports: RunPorts) {
    this.#ports = ports;
  }

  /** Orders a node to run an agent. This node must be the leader. */
  order(host: string, what: AgentCommand, done: (result: RunResult) => void): AgentRun {
    const ports = this.#ports;
    const attempt = ++this.#lastAttempt;
    const command: FenceCommand = { kind: 'fence', term: ports.term(), attempt, ...what };
    // A node does not remember the results of checks, and would run one twice.
    const resendAtMs = host === ports.self || what.asksOnly ? NEVER : ports.nowMs() + ports.resendMs();
    const lostAtMs = ports.nowMs() + what.timeoutMs + RESPONSE_GRACE_MS;
    this.#ordered.set(attempt, { host, command, done, lostAtMs, resendAtMs });
    ports.send(host, command);
    return {
      cancel: () => {
        if (this.#ordered.delete(attempt) && what.asksOnly) ports.send(host, { ...command, timeoutMs: 0 });
      },
    };
  }

  /** Runs an agent on this node's own initiative. */
  runHere(what: AgentCommand, done: (result: RunResult) => void): AgentRun {
    const ports = this.#ports;
    const attempt = ++this.#lastAttempt;
    const command: FenceCommand = { kind: 'fence', term: OWN_TERM, attempt, ...what };
    const lostAtMs = ports.nowMs() + what.timeoutMs + RESPONSE_GRACE_MS;
    this.#ordered.set(attempt, { host: ports.self, command, done, lostAtMs, resendAtMs: NEVER });
    const kill = ports.runHere(what, (result) => this.#end(attempt, resultOf(result)));
    return {
      cancel: () => {
        if (this.#ordered.delete(attempt)) kill();
      },
    };
  }

  answered({ term, attempt, ok, problem }: FenceAnswer): void {
    if (this.#ordered.get(attempt)?.command.term === term) this.#end(attempt, { ok, problem });
  }

  /** Forgets the runs that this node has ordered as the leader. */
  stepDown(): void {
    for (const [attempt, { command }] of this.#ordered)
      if (command.term !== OWN_TERM) this.#ordered.delete(attempt);
  }

  /** Sends commands again, and fails the runs whose results are overdue or whose nodes are lost. */
  advance(): void {
    const ports = this.#ports;
    for (const [attempt, run] of this.#ordered) {
      const { host, command } = run;
      if (ports.nowMs() >= run.lostAtMs)
        this.#end(attempt, { ok: false, problem: 'timed out waiting for the fence agent' });
      else if (host !== ports.self && !ports.isAdmitted(host))
        this.#end(attempt, { ok: false, problem: `${host}, which ran the fence agent, is lost` });
      else if (ports.nowMs() >= run.resendAtMs) {
        run.resendAtMs = ports.nowMs() + ports.resendMs();
        ports.send(host, command);
      }
    }
  }

  nextDeadlineMs(): number {
    let soonestMs = NEVER;
    for (const { lostAtMs, resendAtMs } of this.#ordered.values())
      soonestMs = Math.min(soonestMs, lostAtMs, resendAtMs);
    return soonestMs;
  }

  #end(attempt: number, result: RunResult): void {
    const run = this.#ordered.get(attempt);
    this.#ordered.delete(attempt);
    run?.done(result);
  }
}

/** Interprets the result of a fence agent. Only exit code 0 is success (rule 8). */
export function resultOf({ rcCode, timedOut, reason }: FenceResult): RunResult {
  if (rcCode === 0 && !timedOut) return { ok: true, problem: '', rcCode };
  const problem = timedOut
    ? 'the fence agent timed out'
    : `the fence agent failed (exit code ${rcCode ?? 'unknown'})`;
  return { ok: false, problem: reason ?? problem, rcCode };
}
