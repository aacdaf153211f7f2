import {
  DisplayReader,
  describeStaleness,
  escapeForTerminal,
  type Goal,
  type Staleness,
  stopRemarksSince,
  waitForOutcome,
} from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { EXIT, HoldfastError } from '@holdfast/model';
import { escapeControlCharacters } from '@holdfast/text';
import { Command, Flags, type Interfaces, ux } from '@oclif/core';
import { remoteNode } from '../remote/remote-node.ts';
import { cibFileOf } from './cib-selection.ts';
import { closest } from './closest-word.ts';
import { typedCommand } from './command-line.ts';
import { createClient } from './create-client.ts';
import { durationFlag, withWaitValue } from './duration-flag.ts';
import { reportError } from './explain-error.ts';
import { resolveNodeArguments } from './node-arguments.ts';
import { withStaleness } from './stale-json.ts';

/** How long a command waits for an election, or for a tie to be broken, unless `--timeout` is given. */
const ELECTION_TIMEOUT_MS = 60_000;
/** Most elections are over before this time, and are not mentioned. */
const ELECTION_NOTICE_MS = 3000;

type Parsed = Record<string, unknown>;

/** Flags shared by all commands that connect to a daemon. */
export interface ConnectionFlags {
  readonly socket?: string | undefined;
  readonly file?: string | undefined;
  /** Milliseconds. */
  readonly timeout?: number | undefined;
}

/** The flags that decide whether a command waits for its result. */
export interface WaitFlags extends ConnectionFlags {
  /** Milliseconds. */
  readonly wait?: number | undefined;
  readonly 'dry-run'?: boolean;
}

/** Base class of all commands. Provides the daemon connection, JSON output, and error reporting with exit codes. */
export abstract class HoldfastCommand extends Command {
  static override enableJsonFlag = true;
  static override baseFlags = {
    socket: Flags.string({
      description: 'Path of the control socket of the daemon (env: HOLDFAST_SOCKET)',
      helpGroup: 'GLOBAL',
    }),
    // `main.ts` removes this flag. It arrives here only from a line of the shell, or from `crm` or `pcs`.
    host: Flags.string({
      description: 'Operate on the cluster of another host through ssh',
      helpValue: '[USER@]NODE',
      helpGroup: 'GLOBAL',
      parse: async () => {
        throw new HoldfastError('USAGE', { problem: 'put --host first: holdfast --host NODE COMMAND' });
      },
    }),
    file: Flags.string({
      description: 'Operate on a CIB XML or crmsh configuration file instead of a cluster (env: CIB_file)',
      helpGroup: 'GLOBAL',
    }),
    timeout: durationFlag(
      'How long to wait for a response (default: 10s, or four detection timeouts if longer)',
      {},
      'GLOBAL',
    ),
  };

  /** The source text that error positions refer to. */
  protected sourceText: string | undefined;

  /** Whether `--wait` belongs to the syntax of another program. */
  protected readonly hasForeignWait: boolean = false;

  /** How long `--wait` without a value waits, if the usual time is too short. Milliseconds. */
  protected readonly bareWaitMs: number | undefined;

  /** Whether the JSON output stays a list without a leader, as docs/reference/without-quorum.md promises. */
  protected readonly keepsJsonList: boolean = false;

  #staleness: Staleness | undefined;
  readonly #beganAtMs = Date.now();
  readonly #remarks = new Set<string>();

  protected override async init(): Promise<void> {
    await super.init();
    if (this.ctor.args.value) this.argv = withValueLast(this.argv);
    const { wait } = { ...this.ctor.baseFlags, ...this.ctor.flags } as Record<
      string,
      { helpValue?: unknown }
    >;
    if (wait?.helpValue === 'DURATION' && !this.hasForeignWait)
      this.argv = withWaitValue(this.argv, this.bareWaitMs);
    const remote = remoteNode();
    if (!remote) return;
    // This is decided here and not in `main.ts`, because the shell, `crm` and `pcs` run other commands.
    const { runnerOnNode } = await import('../remote/command-place.ts');
    const run = runnerOnNode(remote, this.id ?? '', this.argv);
    if (run) this.run = run;
  }

  protected override async parse<F extends Parsed, B extends Parsed, A extends Parsed>(
    options?: Interfaces.Input<F, B, A>,
    argv?: string[],
  ): Promise<Interfaces.ParserOutput<F, B, A>> {
    const parsed = await super.parse(options, argv);
    await resolveNodeArguments(this.id ?? '', parsed, () => this.client(parsed.flags as ConnectionFlags));
    return parsed;
  }

  protected client(flags: ConnectionFlags): ControlClient {
    let noticeAtMs = performance.now() + ELECTION_NOTICE_MS;
    const onWait = (): void => {
      if (performance.now() < noticeAtMs) return;
      noticeAtMs = Number.POSITIVE_INFINITY;
      this.logToStderr('waiting for the cluster to elect a leader');
    };
    return createClient(flags, {
      awaitElection: { timeoutMs: flags.timeout ?? ELECTION_TIMEOUT_MS, onWait },
      ...(flags.timeout === undefined ? {} : { timeoutMs: flags.timeout }),
      origin: typedCommand(),
    });
  }

  /** Returns a reader for a command that only displays. A stale answer is marked on standard error and in JSON. */
  protected reader(flags: ConnectionFlags): DisplayReader {
    return new DisplayReader(this.client(flags), {
      isFile: this.fileOf(flags) !== undefined,
      onStale: (staleness) => {
        if (!this.#staleness) this.logToStderr(`warning: ${describeStaleness(staleness)}`);
        this.#staleness = staleness;
      },
    });
  }

  /** Returns the CIB file that the command operates on, or undefined if it operates on a cluster. */
  protected fileOf(flags: ConnectionFlags): string | undefined {
    return cibFileOf(flags);
  }

  /** Returns how many milliseconds to wait for the result, which is 0 for a CIB file and a dry run. */
  protected waitOf(flags: WaitFlags): number {
    return this.fileOf(flags) === undefined && !flags['dry-run'] ? (flags.wait ?? 0) : 0;
  }

  /**
   * Makes a request and, with `--wait`, waits until the cluster has carried it out. It waits even if nothing has
   * changed, because an earlier request may not have been carried out. @throws HoldfastError WAIT_FAILED, TIMEOUT
   */
  protected async carryOut<T>(
    flags: WaitFlags,
    request: () => Promise<T>,
    goal: Goal | ((result: T) => Goal) = {},
  ): Promise<T> {
    const timeoutMs = this.waitOf(flags);
    if (timeoutMs === 0) return request();
    const client = this.client(flags);
    const before = await client.status();
    const result = await request();
    const { index } = (result ?? {}) as { readonly index?: number };
    await waitForOutcome(client, {
      ...(typeof goal === 'function' ? goal(result) : goal),
      before,
      index,
      timeoutMs,
    });
    await this.warnOfKills(client);
    this.printLines('the cluster has carried out the request');
    return result;
  }

  /** Prints the remarks on the stops since the command began, each once. A kill or a fencing fails no command. */
  protected async warnOfKills(client: ControlClient): Promise<void> {
    for (const remark of await stopRemarksSince(client, this.#beganAtMs)) {
      if (!this.#remarks.has(remark)) this.logToStderr(`warning: ${remark}`);
      this.#remarks.add(remark);
    }
  }

  /** Prints a message, escaping control characters if the output is a terminal. */
  override log(message = '', ...values: unknown[]): void {
    super.log(escapeForTerminal(process.stdout, message), ...values);
  }

  override logToStderr(message = '', ...values: unknown[]): void {
    super.logToStderr(escapeForTerminal(process.stderr, message), ...values);
  }

  override logJson(result: unknown): void {
    const json = this.#staleness ? withStaleness(result, this.#staleness, this.keepsJsonList) : result;
    if (process.stdout.isTTY) ux.stdout(escapeControlCharacters(JSON.stringify(json, null, 2)));
    else super.logJson(json);
  }

  /** Prints lines, unless JSON output is enabled. */
  protected printLines(...lines: readonly string[]): void {
    for (const line of lines) this.log(line);
  }

  /** Prints coloured lines as they are. Pass untrusted text through `escapeControlCharactersDeep` first. */
  protected printColoured(...lines: readonly string[]): void {
    for (const line of lines) super.log(line);
  }

  protected override async catch(
    error: Error & { exitCode?: number; oclif?: { exit?: number } },
  ): Promise<void> {
    const known = unknownFlagError(error, this.ctor) ?? invalidChoiceError(error, this.ctor.usage) ?? error;
    if (!(known instanceof HoldfastError)) {
      // oclif prints its own errors for invalid flags and arguments. Only their exit code is changed, to usage.
      if (known.oclif?.exit !== undefined && known.oclif.exit !== 0) known.oclif.exit = EXIT.usage;
      throw known;
    }
    // oclif wraps the message of an error from the parser of a flag.
    const isWrapped = known.code === 'USAGE' && known.position === undefined;
    reportError(isWrapped ? new HoldfastError('USAGE', known.details) : known, this, this.sourceText);
  }
}

/** Moves values such as `-INFINITY` after `--`. They cannot be flags, as these commands have only long flags. */
function withValueLast(argv: readonly string[]): string[] {
  const isValue = (word: string) => /^-[^-]/.test(word);
  if (argv.includes('--') || !argv.some(isValue)) return [...argv];
  return [...argv.filter((word) => !isValue(word)), '--', ...argv.filter(isValue)];
}

/** Converts oclif's unknown-flag error into a short usage error, because oclif buries it in a screen of help. */
function unknownFlagError(error: Error & { readonly flags?: readonly string[] }, command: typeof Command) {
  const [typed] = error.flags ?? [];
  if (typed === undefined) return undefined;
  const names = Object.entries({ ...command.baseFlags, ...command.flags }).flatMap(([name, flag]) => {
    return flag.hidden ? [] : [`--${name}`, ...(flag.char ? [`-${flag.char}`] : [])];
  });
  const suggestion = closest(
    typed,
    names.filter((name) => name.startsWith('--')),
  );
  const hint =
    suggestion === undefined ? `available flags: ${names.join(', ')}` : `did you mean ${suggestion}?`;
  return new HoldfastError('USAGE', { problem: `unknown flag ${typed}; ${hint}` });
}

/** Converts oclif's invalid-choice error into one that also shows the command's usage. */
function invalidChoiceError(error: Error, usage: string | string[] | undefined): HoldfastError | undefined {
  const [, word, choices] = /^Expected (.*) to be one of: ([^\n]*)/s.exec(error.message) ?? [];
  if (word === undefined) return undefined;
  const used = typeof usage === 'string' ? `; usage: ${usage}` : '';
  return new HoldfastError('USAGE', {
    problem: `invalid value "${word}": expected one of ${choices}${used}`,
  });
}
