import {
  type CommitOptions,
  type EditResult,
  readInput,
  refuseReplacedSecrets,
  secretParameters,
  withSecretsOf,
} from '@holdfast/admin';
import {
  type ConfigurationDraft,
  loadUpdate,
  preserveRuntimeRecords,
  readStatements,
  statementId,
} from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { confirm, isTerminal } from '../../command/confirmation.ts';
import type { ChangeFlags } from '../../command/edit-command.ts';
import { keptSecretsNote, OLD_SECRETS_FLAG, RestoringCommand } from '../../command/restoring-command.ts';

/** The load methods. As in crmsh, `push` is like `replace` but keeps options that the file does not set. */
const METHODS = ['update', 'replace', 'push'];
/** Loading this empty file erases the configuration on purpose, so it needs no confirmation. */
const NULL_DEVICE = '/dev/null';

export class ConfigureLoad extends RestoringCommand {
  static override summary = 'Load crmsh statements or CIB XML from a file, as one transaction.';
  static override description =
    '"update" (the default) adds new objects and replaces existing ones. "replace" replaces the whole configuration ' +
    'with a backup, including its maintenance and standby settings. To make the cluster match files that you ' +
    'maintain, use "configure apply".\n\n' +
    'The file can be UTF-8 or UTF-16. Lines that only control the crm shell are ignored. Runtime records, such as ' +
    'the primary of a replicated database, are not changed.';
  static override examples = [
    '<%= config.bin %> configure load web.crm',
    '<%= config.bin %> configure load replace cib.xml',
  ];
  static override usage = 'configure load [update|replace] FILE';
  static override flags = {
    'keep-nodes': Flags.boolean({
      description: 'When replacing the configuration, keep nodes that are not in the file',
      default: false,
    }),
    exact: Flags.boolean({
      description:
        'Restore a backup: keep the present secrets, and do not add "meta send" to webhook and mail alerts',
      default: false,
    }),
    'old-secrets': OLD_SECRETS_FLAG,
  };
  static override args = {
    method: Args.string({
      description: 'Load method: update or replace; a single argument is treated as FILE',
      required: true,
    }),
    file: Args.string({ description: 'File to load, or "-" for standard input' }),
  };

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(ConfigureLoad);
    const [method, file] = args.file === undefined ? ['update', args.method] : [args.method, args.file];
    if (!METHODS.includes(method))
      throw new HoldfastError('USAGE', {
        problem: `invalid load method "${method}": expected one of ${METHODS.join(', ')}`,
      });
    const text = await readInput(file);
    this.sourceText = text;
    const statements = readStatements(text, { source: file });
    const isReplace = method !== 'update';
    if (isReplace && statements.length === 0 && file !== NULL_DEVICE) await this.#confirmEmpty(flags, file);
    const keepsSecrets = flags.exact && !flags['old-secrets'] && !this.fileOf(flags);
    const present = keepsSecrets && (await this.baseConfiguration(flags)).configuration;
    const isSecret = present && (await secretParameters(this.client(flags), present));
    const edit = (draft: ConfigurationDraft): void => {
      preserveRuntimeRecords(draft, () => {
        if (flags.exact) draft.keepExact();
        const ids = idsOf(draft, flags['keep-nodes']);
        if (isReplace) draft.replaceSelection(ids, statements, { keepsOptions: method === 'push' });
        else loadUpdate(draft, statements);
      });
      if (!present || !isSecret) return;
      const { configuration, kept } = withSecretsOf(present, draft.configuration(), isSecret);
      if (kept.length === 0) return;
      draft.resetTo(configuration);
      this.printLines(keptSecretsNote(kept));
    };
    const resources = isReplace ? 'all' : statements.flatMap(({ statement }) => statementId(statement) ?? []);
    return this.change(flags, edit, {
      done: `loaded ${file}`,
      goal: { resources },
      source: { name: file === '-' ? 'standard input' : file, text },
    });
  }

  protected override commitOptions(flags: ChangeFlags & { readonly 'old-secrets'?: boolean }): CommitOptions {
    const { review, ...options } = super.commitOptions(flags);
    if (!review) return options;
    return {
      ...options,
      review: async (before, after) => {
        if (!flags['old-secrets']) await refuseReplacedSecrets(this.client(flags), before, after);
        await review(before, after);
      },
    };
  }

  /** Requires confirmation for empty input, which usually comes from a failed command and is not intended. */
  async #confirmEmpty(flags: ChangeFlags, file: string): Promise<void> {
    const { configuration } = await this.baseConfiguration(flags);
    const count = configuration.resources.length;
    if (count === 0 || flags.yes || flags['dry-run']) return;
    const all = `${count} ${count === 1 ? 'resource' : 'resources'}`;
    const problem = `${file} contains no statements, and would delete the whole configuration, including ${all}`;
    if (!isTerminal() || !(await confirm(`${problem}. Continue?`)))
      throw new HoldfastError('NOT_CONFIRMED', { problem });
  }
}

function idsOf(draft: ConfigurationDraft, keepsNodes: boolean): string[] {
  const objects = draft.objects().filter(({ kind }) => kind !== 'node' || !keepsNodes);
  return objects.map((each) => (each.kind === 'node' ? each.node.name : (statementId(each) ?? '')));
}
