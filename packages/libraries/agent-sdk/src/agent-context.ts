import { expandVariables } from '@holdfast/text';
import { currentAction } from './current-action.ts';
import { AgentError } from './exit-code.ts';
import type { Parameters, ParameterValues } from './parameter.ts';
import { asIdentity } from './process/identity.ts';
import { type CommandResult, runCommand } from './process/run-command.ts';

/** Options for running a command. */
export interface CommandOptions {
  /** @default 10000 */
  readonly timeoutMs?: number;
  readonly uid?: number;
  readonly gid?: number;
  /** Supplementary groups of the process. @default `gid` alone */
  readonly groups?: readonly number[];
  readonly cwd?: string;
  /** Variables added to the agent's environment. A value of undefined unsets the variable. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Standard input of the command. Unlike arguments, it is hidden from other users. @default none */
  readonly input?: string;
}

const COMMAND_TIMEOUT_MS = 10_000;
const DEFAULT_TIMEOUT_MS = 20_000;

/** The parameters, OCF environment and helper methods available to an agent's action. */
export class AgentContext<P extends Parameters = Parameters> {
  readonly parameters: ParameterValues<P>;
  readonly operation: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Writes one line to the daemon's log. */
  readonly log: (level: 'debug' | 'info' | 'warn' | 'error', message: string) => void;
  readonly #startedAtMs = performance.now();
  readonly #pidFile: string | undefined;

  constructor(options: {
    parameters: ParameterValues<P>;
    operation: string;
    environment: Readonly<Record<string, string | undefined>>;
    log: (level: 'debug' | 'info' | 'warn' | 'error', message: string) => void;
    /** The agent's `pidFile` template, with its variables not yet expanded. */
    pidFile?: string | undefined;
  }) {
    this.#pidFile = options.pidFile;
    this.parameters = options.parameters;
    this.operation = options.operation;
    this.environment = options.environment;
    this.log = options.log;
  }

  /** Name of the resource, OCF_RESOURCE_INSTANCE. */
  get instance(): string {
    return this.environment.OCF_RESOURCE_INSTANCE ?? 'default';
  }

  /** Cluster name of the node on which the action runs. */
  get nodeName(): string | undefined {
    return this.meta('on_node');
  }

  /** Timeout of this action. */
  get timeoutMs(): number {
    return Number(this.meta('timeout') ?? DEFAULT_TIMEOUT_MS);
  }

  /** Time left until the timeout, minus a margin that lets the agent exit. */
  get remainingMs(): number {
    const marginMs = Math.min(1000, this.timeoutMs / 10);
    return Math.max(0, Math.floor(this.timeoutMs - marginMs - (performance.now() - this.#startedAtMs)));
  }

  /** Interval of a recurring monitor; 0 otherwise. */
  get intervalMs(): number {
    return Number(this.meta('interval') ?? 0);
  }

  /** Whether this action is a probe: a one-time monitor that checks if the resource is active here. */
  get isProbe(): boolean {
    return this.operation === 'monitor' && this.intervalMs === 0;
  }

  /** Requested monitor depth (OCF_CHECK_LEVEL): 0, 10 or 20. */
  get checkLevel(): number {
    return Number(this.environment.OCF_CHECK_LEVEL ?? 0);
  }

  /** Directory for state that must not survive a reboot. */
  get runFolder(): string {
    return this.environment.HA_RSCTMP ?? '/run/resource-agents';
  }

  /** Path of the agent's `pidFile` for this resource. @throws AgentError when the agent defines none */
  get pidFile(): string {
    if (this.#pidFile === undefined) throw new AgentError('the agent defines no pidFile');
    const own = { OCF_RESOURCE_INSTANCE: this.instance, HA_RSCTMP: this.runFolder };
    return expandVariables(this.#pidFile, { ...this.environment, ...own });
  }

  /** Returns a `CRM_meta_` variable, given its name without the prefix. */
  meta(name: string): string | undefined {
    return this.environment[`OCF_RESKEY_CRM_meta_${name}`];
  }

  /** Runs a command and waits for it. Does not throw if the command fails; check the exit code. */
  run(command: string, args: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
    const { timeoutMs = COMMAND_TIMEOUT_MS, env, cwd, input = '' } = options;
    const { command: file, args: all, ...ids } = asIdentity(command, args, options);
    const limits = { timeoutMs, startWaitMs: this.remainingMs };
    return runCommand(file, all, { ...ids, cwd, env: { ...this.environment, ...env }, ...limits, input });
  }

  /** Runs a command and returns its stdout. @throws AgentError with its last output line if it fails */
  async runChecked(command: string, args: readonly string[], options: CommandOptions = {}): Promise<string> {
    const result = await this.run(command, args, options);
    if (result.code === 0) return result.stdout;
    const lastLine = (result.stderr.trim() || result.stdout.trim()).split('\n').at(-1);
    throw new AgentError(
      `${command} ${args.join(' ')} failed with code ${result.code}${lastLine ? `: ${lastLine}` : ''}`,
    );
  }

  /** Polls `condition` until it is true. @returns false on timeout */
  async waitUntil(
    condition: () => boolean | Promise<boolean>,
    timeoutMs = this.remainingMs,
  ): Promise<boolean> {
    const action = currentAction.getStore();
    if (action) action.hasWaited = true;
    const endMs = performance.now() + timeoutMs;
    // Poll quickly at first, because most services start at once and a failover waits for them.
    for (let pauseMs = 10; ; pauseMs = Math.min(pauseMs * 1.5, 250)) {
      if (await condition()) return true;
      if (performance.now() + pauseMs > endMs) return false;
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  }
}
