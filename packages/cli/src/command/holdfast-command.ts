import { textFor } from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { EXIT, HoldfastError, visibleText } from '@holdfast/model';
import { Command, Flags, ux } from '@oclif/core';
import { cibFileOf } from './chosen-file.ts';
import { closest } from './closest-word.ts';
import { commandLine } from './command-line.ts';
import { connectHere } from './connect-here.ts';
import { reportError } from './explain-error.ts';

/** Flags every command that talks to a daemon has. */
export interface ConnectionFlags {
  readonly socket?: string | undefined;
  readonly file?: string | undefined;
  readonly timeout: number;
}

/** Base of all commands: the daemon to talk to, JSON output, errors from the catalogue with their exit codes. */
export abstract class HoldfastCommand extends Command {
  static override enableJsonFlag = true;
  static override baseFlags = {
    socket: Flags.string({
      description: 'socket of the daemon to ask (also HOLDFAST_SOCKET)',
      helpGroup: 'GLOBAL',
    }),
    file: Flags.string({
      description: 'work on this CIB, or text of statements, and not on a cluster (also CIB_file)',
      helpGroup: 'GLOBAL',
    }),
    timeout: Flags.integer({
      description: 'seconds to wait for an answer',
      default: 10,
      min: 1,
      helpGroup: 'GLOBAL',
    }),
  };

  /** The text that positions in errors refer to. */
  protected sourceText: string | undefined;

  protected override async init(): Promise<void> {
    await super.init();
    if (this.ctor.args.value) this.argv = withValueLast(this.argv);
  }

  /** A client for the daemon, or the file, that the flags name. */
  protected client(flags: ConnectionFlags): ControlClient {
    return connectHere(flags, {
      timeoutMs: flags.timeout * 1000,
      origin: commandLine(process.argv.slice(2)),
    });
  }

  /** The file that the command works on in place of a cluster: nothing runs there. */
  protected fileOf(flags: ConnectionFlags): string | undefined {
    return cibFileOf(flags);
  }

  /** On a terminal nothing that a text holds does anything but to be seen. */
  override log(message = '', ...values: unknown[]): void {
    super.log(textFor(process.stdout, message), ...values);
  }

  override logToStderr(message = '', ...values: unknown[]): void {
    super.logToStderr(textFor(process.stderr, message), ...values);
  }

  override logJson(json: unknown): void {
    if (process.stdout.isTTY) ux.stdout(visibleText(JSON.stringify(json, null, 2)));
    else super.logJson(json);
  }

  /** Prints lines; nothing when the answer is to be JSON. */
  protected say(...lines: readonly string[]): void {
    for (const line of lines) this.log(line);
  }

  /** Prints lines that have colours of our own, in which what others wrote was made visible (`visibleData`) before. */
  protected sayPainted(...lines: readonly string[]): void {
    for (const line of lines) super.log(line);
  }

  protected override async catch(
    error: Error & { exitCode?: number; oclif?: { exit?: number } },
  ): Promise<void> {
    const known = wrongFlag(error, this.ctor) ?? wrongWord(error, this.ctor.usage) ?? error;
    if (!(known instanceof HoldfastError)) {
      // Wrong use of flags and arguments is told by oclif; it exits with its own number there.
      if (known.oclif?.exit !== undefined && known.oclif.exit !== 0) known.oclif.exit = EXIT.usage;
      throw known;
    }
    reportError(known, this, this.sourceText);
  }
}

/** A value such as `-c work_mem=8MB` or `-INFINITY` is no flag: those of such commands have two hyphens. */
function withValueLast(argv: readonly string[]): string[] {
  const isValue = (word: string) => /^-[^-]/.test(word);
  if (argv.includes('--') || !argv.some(isValue)) return [...argv];
  return [...argv.filter((word) => !isValue(word)), '--', ...argv.filter(isValue)];
}

/** Said by oclif of a flag that the command does not have, with a screen of help behind which that is lost. */
function wrongFlag(error: Error & { readonly flags?: readonly string[] }, command: typeof Command) {
  const [typed] = /^Nonexistent flag/.test(error.message) ? (error.flags ?? []) : [];
  if (typed === undefined) return undefined;
  const names = Object.entries({ ...command.baseFlags, ...command.flags }).flatMap(([name, flag]) => {
    return flag.hidden ? [] : [`--${name}`, ...(flag.char ? [`-${flag.char}`] : [])];
  });
  const meant = closest(
    typed,
    names.filter((name) => name.startsWith('--')),
  );
  const hint = meant === undefined ? `there are ${names.join(', ')}` : `did you mean ${meant}?`;
  return new HoldfastError('USAGE', { problem: `there is no flag ${typed}; ${hint}` });
}

/** Said by oclif of a word that is none of those that may stand there: it does not tell how the command is used. */
function wrongWord(error: Error, usage: string | string[] | undefined): HoldfastError | undefined {
  const [, word, choices] = /^Expected (.*) to be one of: ([^\n]*)/s.exec(error.message) ?? [];
  if (word === undefined) return undefined;
  const used = typeof usage === 'string' ? `; expected: ${usage}` : '';
  return new HoldfastError('USAGE', { problem: `"${word}" is none of ${choices}${used}` });
}
