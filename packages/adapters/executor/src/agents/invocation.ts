import type { Configuration } from '@holdfast/model';
import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import type { AgentLocator } from './agent-locator.ts';

/** The command line that runs an agent, and the mapping of its exit status to an OCF code. */
export interface Invocation {
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Set if the program's output is parsed, and may exceed the limit for agents. */
  readonly maxOutputBytes?: number;
  /** Maps the program's exit code to an OCF exit code. */
  readonly exitCode: (code: number, report: SpawnReport) => number;
  /** Set if the operation takes several runs of the program, whose arguments the procedure chooses. */
  readonly procedure?: (context: ProcedureContext) => Promise<ProcedureReport>;
}

/** What a procedure can do within one operation. */
export interface ProcedureContext {
  /** Runs the invocation's program within the remaining time. `isRepeatable`: the run only observes. */
  execute(args: readonly string[], options: { readonly isRepeatable: boolean }): Promise<SpawnReport>;
  /** Runs another program without side effects, within its own timeout. */
  check(program: {
    file: string;
    args: readonly string[];
    env: Readonly<Record<string, string>>;
    timeoutMs: number;
    maxOutputBytes?: number;
  }): Promise<SpawnReport>;
  remainingMs(): number;
  /** The timeout of the whole operation. */
  timeoutMs(): number;
  /** Sets that timeout, at most to the one with which the operation was requested. */
  limitTo(timeoutMs: number): void;
  /** Returns a function for the queries that explain a failure, which have a short timeout of their own. */
  failureQuery(): Query;
  /** Whether the service's main process has just exited, and `mainPid` is not a successor. */
  isSettling(mainPid: number): boolean;
}

export interface ProcedureReport extends Omit<SpawnReport, 'type' | 'id' | 'execTimeMs'> {
  /** The main process of the service, if the procedure has looked for it; 0 if the service has none now. */
  readonly mainPid?: number;
}

/** Runs a program without side effects and returns its standard output; empty if it fails or is too slow. */
export type Query = (file: string, args: readonly string[]) => Promise<string>;

/** The OCF code and reason to report when an agent cannot be run. */
export interface NoInvocation {
  readonly rcCode: number;
  readonly reason: string;
}

/** Host settings needed to build an agent's command line. */
export interface InvocationHost {
  readonly locator: AgentLocator;
  /** Path of systemctl; undefined where systemd is not running. */
  readonly systemctl: string | undefined;
  /** systemd's runtime unit directory, which is cleared at boot. @default /run/systemd/system */
  readonly unitDirectory?: string;
  /** Directory of the cluster commands such as crm_attribute; undefined without a daemon. */
  readonly commandDirectory?: string | undefined;
  /** Returns the configuration as this node has applied it. */
  readonly applied?: (() => Configuration | undefined) | undefined;
}
