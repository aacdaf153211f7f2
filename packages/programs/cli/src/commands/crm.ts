import { fetchConfiguration, readInput, takeFlags } from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { readCrmOptions, translateCrm, unquoteArgument, useLocalAgents } from '@holdfast/crmsh-pcs';
import { type Configuration, HoldfastError } from '@holdfast/model';
import { Command } from '@oclif/core';
import { chooseShadow, cibFileOf } from '../command/cib-selection.ts';
import { isTerminal } from '../command/confirmation.ts';
import { createClient } from '../command/create-client.ts';
import type { ChangeFlags } from '../command/edit-command.ts';
import { entersConfigureLevel, linesWithCommit, scriptLines } from '../shell/script-lines.ts';
import { Configure } from './configure/index.ts';

/** Runs a `crm configure` statement. As in crmsh, agent metadata is checked even when editing a CIB file. */
class CrmStatement extends Configure {
  protected override client(flags: ChangeFlags): ControlClient {
    return useLocalAgents(super.client(flags), this.fileOf(flags));
  }
}

/** Maps every error to exit code 1, as crmsh does. `--exit-code` and `--simple` keep their monitoring codes. */
function useCrmshExitCode(argv: readonly string[]): void {
  const isCheck = argv.includes('--exit-code') || argv.includes('--simple');
  if (Number(process.exitCode ?? 0) > 1 && !isCheck) process.exitCode = 1;
}

/** Returns the flags for the `shell` command. Drops `--force`, which the shell takes per commit instead. */
function optionsOfShell(flags: readonly string[]): readonly string[] {
  return ['--keep-going', ...flags.filter((each) => each !== '--force')];
}

const NO_LEADER_EXIT_CODE = new HoldfastError('NO_LEADER').exitCode;

/** A command that returns once no action is pending or in progress. */
const WAIT_FOR_IDLE = ['crm_resource', '--wait'];

/** `holdfast crm ...` and the `crm` program: a crmsh-compatible command line. */
export class Crm extends Command {
  static override summary =
    'Run a crmsh command: configure, resource, node, status, history, cluster, ra, verify or report.';
  static override description =
    'Without a command, crm starts an interactive shell. With only a level, such as "configure", it starts in that ' +
    'level. In the shell, changes to the configuration are pending until "commit", and "simulate" previews them. A ' +
    'command on the command line takes effect at once.\n\n' +
    '"crm help" lists the levels, and "crm help LEVEL" lists the commands of one. "crm help primitive" shows the ' +
    'syntax of a statement with an example.\n\n' +
    '-F answers questions with yes, and overrides the checks of agent parameters. -w waits until the cluster is idle. ' +
    '-c operates on a shadow CIB. -f runs a file. The exit code is 1 after any error. See docs/reference/shell.md.';
  static override examples = [
    '<%= config.bin %> crm configure show',
    '<%= config.bin %> crm resource move web n2',
    '<%= config.bin %> crm -F node standby n1',
  ];
  static override strict = false;
  static override usage = 'crm [-F] [-w] [-D plain] [-c SHADOW] COMMAND...';

  override async run(): Promise<unknown> {
    // Save the arguments first, because parsing flags replaces `this.argv`.
    const { argv } = this;
    const result = await this.#dispatch();
    useCrmshExitCode(argv);
    // A CIB file has no running resources to wait for.
    const isAwaited = readCrmOptions(argv).has('wait') && cibFileOf({}) === undefined;
    if (isAwaited && !process.exitCode) await this.config.runCommand('tool', WAIT_FOR_IDLE);
    return result;
  }

  async #dispatch(): Promise<unknown> {
    if (this.argv[0] === '--version') {
      this.log(`Holdfast ${this.config.version} (crmsh-compatible command line)`);
      return undefined;
    }
    const options = readCrmOptions(this.argv);
    const shadow = options.get('cib');
    if (shadow !== undefined) chooseShadow(shadow);
    const file = options.get('file');
    if (file !== undefined && file !== '-') {
      const text = await readInput(file);
      if (entersConfigureLevel(text) || scriptLines(text))
        return this.#runScript(text, 'root', options.has('force') ? ['--force', '--yes'] : []);
    }
    const { id, argv } = translateCrm(this.argv.map(unquoteArgument));
    if (id === 'configure') return this.#configure(argv);
    if (id === 'history' && this.argv.length === 1 && isTerminal())
      return this.config.runCommand('shell', ['--keep-going', 'history', '-']);
    // Only a session has both the shadow CIB and the cluster whose state the simulation needs.
    if (id === 'simulate' && process.env.CIB_shadow && argv.every((each) => /^\w+$/.test(each)))
      return this.config.runCommand('shell', ['configure', ['simulate', ...argv].join(' ')]);
    // Like crmsh, an interactive or piped session continues after a line fails.
    const isSession = id === 'shell' && (argv.includes('-') || argv.every((each) => each.startsWith('--')));
    const result = await this.config.runCommand(id, isSession ? ['--keep-going', ...argv] : [...argv]);
    // `crm_mon` fails without a leader, so fall back to `status`, which can still report the problems.
    const isLeaderless =
      id === 'tool' && argv.includes('crm_mon') && process.exitCode === NO_LEADER_EXIT_CODE;
    return isLeaderless ? this.config.runCommand('status', ['--all', ...takeFlags(argv).flags]) : result;
  }

  /** Runs a statement. Without one, enters the `configure` level, interactively or with piped input. */
  async #configure(argv: readonly string[]): Promise<unknown> {
    const { flags, words } = takeFlags(argv);
    if (words.length > 0) return CrmStatement.run([...argv], this.config);
    if (!process.stdin.isTTY) return this.#runScript(await readInput('-'), 'configure', flags);
    return this.config.runCommand('shell', [...optionsOfShell(flags), 'configure', '-']);
  }

  /** Runs a script as one transaction if possible, and otherwise line by line. */
  async #runScript(text: string, level: 'root' | 'configure', flags: readonly string[]): Promise<unknown> {
    const configuration = async (): Promise<Configuration> =>
      (await fetchConfiguration(createClient((await this.parse(CrmStatement, [...flags])).flags)))
        .configuration;
    const lines = scriptLines(text, level) ?? (await linesWithCommit(text, level, configuration));
    if (lines) return this.config.runCommand('shell', [...optionsOfShell(flags), ...lines]);
    return CrmStatement.run([...flags, `${text}\n`], this.config);
  }

  protected override async catch(error: Error & { oclif?: { exit?: number } }): Promise<void> {
    if (!(error instanceof HoldfastError)) {
      if ((error.oclif?.exit ?? 0) > 1) error.oclif = { ...error.oclif, exit: 1 };
      throw error;
    }
    process.exitCode = 1;
    this.logToStderr(`error: ${error.message}`);
  }
}
