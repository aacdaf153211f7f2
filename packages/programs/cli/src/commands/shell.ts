import { createInterface, type Interface } from 'node:readline/promises';
import { describeLocalAgents, withFlags } from '@holdfast/crmsh-pcs';
import { HoldfastError } from '@holdfast/model';
import { Errors, Flags } from '@oclif/core';
import { takeShadow } from '../command/cib-selection.ts';
import { recordedAs } from '../command/command-line.ts';
import { explainError } from '../command/explain-error.ts';
import { HoldfastCommand } from '../command/holdfast-command.ts';
import { ShellTranscript } from '../command/shell-transcript.ts';
import { openSession } from '../shell/open-session.ts';
import type { ShellSession } from '../shell/shell-session.ts';

/** `holdfast shell`, and `crm` without a command. */
export class Shell extends HoldfastCommand {
  static override summary = 'Start an interactive crmsh-style shell.';
  static override description =
    '"configure", "resource", "node" and "cluster" enter a level, "up" leaves it, and "quit" exits. At the ' +
    'configure level, changes are pending until "commit" applies them as one transaction; "show", "verify", ' +
    '"delete", "rename" and "modgroup" work on the pending configuration. If you pass lines as arguments, the shell ' +
    'runs them instead of reading input.';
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
    let lines: Interface | undefined;
    const ask = async (question: string): Promise<boolean> =>
      isTerminal && /^y/i.test((await lines?.question(`${question} (y/n) `)) ?? '');
    const session = await openSession(client, {
      isFile,
      asks: !isFile && !flags.yes,
      ...(isFile || shadow !== undefined ? { describeAgents: describeLocalAgents } : {}),
      initialShadow: shadow,
      run: async (id, argv, file) => {
        const original = [isFile ? '--file' : '--socket', client.socketPath];
        const to = id === 'help' ? [] : file === undefined ? original : ['--file', file];
        // oclif would otherwise read a missing argument from standard input and consume the following lines.
        const command = await this.config.findCommand(id)?.load();
        for (const each of Object.values(command?.args ?? {})) each.ignoreStdin = true;
        const args = [...withFlags({ id, argv }, to)];
        await recordedAs(this.#transcript.line, () => this.config.runCommand(id, args)).catch(refuseLine);
      },
      confirm: ask,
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
    // readline drops lines that arrive before a consumer is attached, so it is created last.
    lines = createInterface({
      input: process.stdin,
      output: process.stdout,
      terminal: isTerminal,
      completer: async (line: string): Promise<[string[], string]> => [
        await session.suggest(line),
        line.split(/\s+/).at(-1) ?? '',
      ],
    });
    await this.#loop(lines, session, isTerminal);
    lines.close();
  }

  async #loop(lines: Interface, session: ShellSession, isTerminal: boolean): Promise<void> {
    const ask = (): void => {
      lines.setPrompt(session.prompt);
      if (isTerminal) lines.prompt();
    };
    ask();
    for await (const line of lines) {
      if (!(await this.#executeLine(session, line, isTerminal))) return;
      ask();
    }
    await this.#executeLine(session, 'quit', isTerminal);
  }

  /** Executes a line and prints any error. Returns false if the shell should exit. */
  async #executeLine(session: ShellSession, line: string, isTerminal: boolean): Promise<boolean> {
    try {
      const continues = await this.#transcript.execute(session, line);
      if (isTerminal) process.exitCode = 0;
      return continues;
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      for (const each of explainError(error, line)) this.logToStderr(each);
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
