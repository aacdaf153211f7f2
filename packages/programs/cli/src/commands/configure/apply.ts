import {
  type CommitOptions,
  ConfigurationFiles,
  type EditResult,
  refuseReplacedSecrets,
} from '@holdfast/admin';
import { EXIT, HoldfastError } from '@holdfast/model';
import type { TransitionPreview } from '@holdfast/what-if';
import { Args, Flags } from '@oclif/core';
import { type ChangeFlags, EditCommand } from '../../command/edit-command.ts';
import { OLD_SECRETS_FLAG } from '../../command/restoring-command.ts';

/** The exit code of `--check` if the cluster differs from the files. */
const DRIFT = 2;

export class ConfigureApply extends EditCommand {
  static override summary = 'Make the configuration match a file or a directory, as one transaction.';
  static override description =
    'The command first shows the differences, and which resources would stop, start or move. Objects that are not ' +
    'in the files are deleted. Runtime records, scheduled drills, standby, the maintenance of nodes and of the ' +
    'cluster, and temporary moves stay as they are. See docs/configuration-as-code.md.';
  static override examples = [
    '<%= config.bin %> configure apply shop.crm',
    '<%= config.bin %> configure apply cluster/ --check',
  ];
  static override usage = 'configure apply FILE|DIRECTORY [--check]';
  static override flags = {
    check: Flags.boolean({
      description:
        'Change nothing; exit with 0 if the cluster matches the files, 2 if not, and 1 on any error',
      default: false,
    }),
    'old-secrets': OLD_SECRETS_FLAG,
  };
  static override args = {
    path: Args.string({
      description: 'File, directory whose *.crm files are read in name order, or "-" for standard input',
      required: true,
      ignoreStdin: true,
    }),
  };

  #files: ConfigurationFiles | undefined;
  #plan: TransitionPreview | undefined;

  override async run(): Promise<EditResult & { readonly difference: readonly string[] }> {
    const { args, flags } = await this.parse(ConfigureApply);
    this.#files = new ConfigurationFiles(args.path);
    // Programs act on the exit code of --check, so it never compares with a stale copy.
    const read = flags.check ? undefined : () => this.baseConfiguration(flags);
    const { base, wanted, difference, notes } = await this.#files.compare(this.client(flags), read);
    // Set before anything is printed, because the process exits as soon as the reader of a pipe closes it.
    if (flags.check && difference.length > 0) process.exitCode = DRIFT;
    this.printLines(...difference, ...notes.map((note) => `note: ${note}`));
    if (difference.length > 0 && !flags.check && !flags['old-secrets'] && !this.fileOf(flags))
      await refuseReplacedSecrets(this.client(flags), base.configuration, wanted);
    const result = await this.change(
      { ...flags, 'dry-run': flags['dry-run'] || flags.check },
      (draft) => draft.resetTo(wanted),
      {
        done: `applied ${args.path === '-' ? 'standard input' : args.path}`,
        base,
        goal: { resources: 'all' },
      },
    );
    return { ...result, ...(this.#plan ? { plan: this.#plan } : {}), notes, difference };
  }

  /** Always shows the transition before the commit, not only when it needs confirmation. */
  protected override commitOptions(flags: ChangeFlags): CommitOptions {
    const options = super.commitOptions(flags);
    const consent = async (plan: TransitionPreview | undefined, unreported?: readonly string[]) => {
      this.#plan = plan;
      this.printPreview(plan, unreported);
      await options.consent?.(plan, unreported);
    };
    return { ...options, consent };
  }

  protected override async catch(error: Error & { oclif?: { exit?: number } }): Promise<void> {
    const located = error instanceof HoldfastError ? this.#files?.locate(error) : undefined;
    this.sourceText = located?.text;
    try {
      await super.catch(located?.error ?? error);
    } finally {
      // The flags are read from the arguments, because the error may be that they cannot be parsed.
      if (this.argv.some((each) => /^--check(=|$)/.test(each))) {
        process.exitCode = EXIT.error;
        if (error.oclif) error.oclif.exit = EXIT.error;
      }
    }
  }
}
