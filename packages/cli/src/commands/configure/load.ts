import { type EditResult, fetchConfiguration, readInput } from '@holdfast/admin';
import {
  type ConfigurationDraft,
  preserveRuntimeRecords,
  readStatements,
  statementId,
} from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { confirm, isTerminal } from '../../command/confirmation.ts';
import { type ChangeFlags, EditCommand } from '../../command/edit-command.ts';

/** The load methods. As in crmsh, `push` is like `replace` but keeps options that the file does not set. */
const METHODS = ['update', 'replace', 'push'];
/** Loading this empty file erases the configuration on purpose, so it needs no confirmation. */
const NULL_DEVICE = '/dev/null';

/** `holdfast configure load FILE`: loads statements or a CIB from a file in one transaction. */
export class ConfigureLoad extends EditCommand {
  static override summary = 'Load statements or a CIB from a file, as one transaction.';
  static override description =
    'update (the default) adds new objects and replaces those that exist; replace makes the configuration exactly what ' +
    'the file says. The text may be UTF-8 or UTF-16, statements or XML; lines that only steer a shell are passed over. Runtime records, such as the primary of a replicated database, stay as they are.';
  static override examples = [
    '<%= config.bin %> configure load web.crm',
    '<%= config.bin %> configure load replace cib.xml',
  ];
  static override usage = 'configure load [update|replace] FILE';
  static override flags = {
    'keep-nodes': Flags.boolean({
      description: 'replace everything but the nodes that the file does not name',
      default: false,
    }),
  };
  static override args = {
    method: Args.string({ description: 'update, replace, or the file', required: true }),
    file: Args.string({ description: 'file to load; - is standard input' }),
  };

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(ConfigureLoad);
    const [method, file] = args.file === undefined ? ['update', args.method] : [args.method, args.file];
    if (!METHODS.includes(method))
      throw new HoldfastError('USAGE', { problem: `"${method}" is no way to load (${METHODS.join(', ')})` });
    const text = await readInput(file);
    this.sourceText = text;
    const statements = readStatements(text, { source: file });
    const isReplace = method !== 'update';
    if (isReplace && statements.length === 0 && file !== NULL_DEVICE) await this.#confirmEmpty(flags, file);
    return this.change(
      flags,
      (draft) =>
        preserveRuntimeRecords(draft, () => {
          const ids = idsOf(draft, flags['keep-nodes']);
          if (isReplace) draft.replaceSelection(ids, statements, { keepsOptions: method === 'push' });
          else draft.update(statements);
        }),
      `${file} is loaded`,
    );
  }

  /** Requires confirmation for empty input, which usually comes from a failed command and is not intended. */
  async #confirmEmpty(flags: ChangeFlags, file: string): Promise<void> {
    const { configuration } = await fetchConfiguration(this.client(flags));
    const count = configuration.resources.length;
    if (count === 0 || flags.yes || flags['dry-run']) return;
    const all = `${count} ${count === 1 ? 'resource' : 'resources'}`;
    const problem = `${file} holds no statements, and would delete the whole configuration with ${all}`;
    if (!isTerminal() || !(await confirm(`${problem}. Go on?`)))
      throw new HoldfastError('NOT_CONFIRMED', { problem });
  }
}

function idsOf(draft: ConfigurationDraft, keepsNodes: boolean): string[] {
  const objects = draft.objects().filter(({ kind }) => kind !== 'node' || !keepsNodes);
  return objects.map((each) => (each.kind === 'node' ? each.node.name : (statementId(each) ?? '')));
}
