import { createInterface } from 'node:readline/promises';
import { describeLocalAgents, withFlags } from '@holdfast/crmsh-pcs';
import { EXIT, HoldfastError } from '@holdfast/model';
import { Errors, Flags } from '@oclif/core';
import { takeShadow } from '../command/cib-selection.ts';
import { recordedAs } from '../command/command-line.ts';
import { explainError } from '../command/explain-error.ts';
import { HoldfastCommand } from '../command/holdfast-command.ts';
import { ShellTranscript } from '../command/shell-transcript.ts';
import { openSession } from '../shell/open-session.ts';
import { runInteractively } from '../shell/run-interactively.ts';
import type { ShellSession } from '../shell/shell-session.ts';
import { askYesOrNo, QuestionCancelled } from '../shell/shell-terminal.ts';

/** `holdfast shell`, and `crm` without a command. */
export class Shell extends HoldfastCommand {
  static override summary = 'Start an interactive crmsh-style shell.';
  static override description =
    '"configure", "resource", "node" and "cluster" enter a level, "up" leaves it, and "quit" exits. At the ' +
    'configure level, changes are pending until "commit" applies them as one transaction; "show", "verify", ' +
    '"diff" and "simulate" work on the pending configuration. If you pass lines as arguments, the shell ' +
    'runs them instead of reading input. See docs/reference/shell.md.';
  static override examples = [
    '<%= config.bin %> shell',
    "<%= config.bin %> shell configure 'set web.target-role Started' commit",
  ];
  static override enableJsonFlag = false;
  static override strict = false;
  static override usage = 'shell [LINE]...';
  static override flags = {
    yes: Flags.boolean({
      description: 'Do not ask for confirmation when a commit would stop resources',
      default: false,
    }),
    'keep-going': Flags.boolean({
      description: 'Continue after a line fails, as crmsh scripts do',
      default: false,
    }),
  };

  #keepsGoing = false;
  readonly #transcript = new ShellTranscript();

  override async run(): Promise<void> {
    const { argv, flags } = await this.parse(Shell);
    // A trailing `-` means that further lines are read from standard input.
    const continues = argv.at(-1) === '-';
    const given = continues ? argv.slice(0, -1) : argv;
    const shadow = takeShadow(flags);
    const client = this.client(flags);
    const isFile = this.fileOf(flags) !== undefined;
    // A client has one command for the audit log, so each commit needs a client of its own.
    if (!isFile)
      client.change = (...request) =>
        recordedAs(this.#transcript.transaction, () => this.client(flags).change(...request));
    const isTerminal = process.stdin.isTTY === true;
    const session = await openSession(client, {
      isFile,
      asks: !isFile && !flags.yes,
      ...(isFile || shadow !== undefined ? { describeAgents: describeLocalAgents } : {}),
      initialShadow: shadow,
      run: async (id, argv, file, change) => {
        const original = [isFile ? '--file' : '--socket', client.socketPath];
        const to = id === 'help' ? [] : file === undefined ? original : ['--file', file];
        // oclif would otherwise read a missing argument from standard input and consume the following lines.
        const command = await this.config.findCommand(id)?.load();
        for (const each of Object.values(command?.args ?? {})) each.ignoreStdin = true;
        const args = [...withFlags({ id, argv }, to)];
        if (change) {
          const { Simulate } = await import('./simulate.ts');
          return void (await Simulate.preview(change, args, this.config).catch(refuseLine));
        }
        await recordedAs(this.#transcript.line, () => this.config.runCommand(id, args)).catch(refuseLine);
      },
      confirm: async (question) => isTerminal && askYesOrNo(question),
      isScript: !isTerminal || (argv.length > 0 && !continues),
      print: (line) => this.printLines(line),
      warn: (line) => this.logToStderr(line),
    });
    this.#keepsGoing = flags['keep-going'];
    if (given.length > 0) {
      for (const line of given) {
        if (!this.#keepsGoing) await session.execute(String(line));
        else if (!(await this.#executeLine(session, String(line), false))) return;
      }
      if (!continues) return;
    }
    const execute = (line: string) => this.#executeLine(session, line, isTerminal);
    if (isTerminal) return runInteractively(session, { execute, warn: (line) => this.logToStderr(line) });
    // readline drops lines that arrive before a consumer is attached, so it is created last.
    const lines = createInterface({ input: process.stdin });
    try {
      for await (const line of lines) if (!(await execute(line))) return;
      await execute('quit');
    } finally {
      lines.close();
    }
  }

  /** Executes a line and prints any error. Returns false if the shell should exit. */
  async #executeLine(session: ShellSession, line: string, isTerminal: boolean): Promise<boolean> {
    try {
      return await this.#transcript.execute(session, line);
    } catch (error) {
      if (!(error instanceof HoldfastError)) {
        if (!isTerminal) throw error;
        if (!(error instanceof QuestionCancelled)) this.logToStderr(`error: ${(error as Error).message}`);
        process.exitCode = EXIT.error;
        return true;
      }
      for (const each of explainError(error, session.sourceText)) this.logToStderr(each);
      process.exitCode = error.exitCode;
      if (isTerminal) return true;
      // A script stops here by default, because later lines may depend on the failed one.
      if (!this.#keepsGoing && session.isChanged)
        this.logToStderr('script aborted: changes since the last commit were not applied');
      return this.#keepsGoing;
    }
  }
}

/** Converts an oclif parse error into a usage error, so that it does not terminate the session. */
function refuseLine(error: unknown): never {
  if (!(error instanceof Errors.CLIError) || error instanceof Errors.ExitError) throw error;
  const [problem = ''] = error.message.split('\n');
  throw new HoldfastError('USAGE', { problem });
}
