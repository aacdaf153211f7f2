import { type EditResult, readInput, statementText, takeFlags } from '@holdfast/admin';
import { DRAFT_COMMANDS } from '@holdfast/crmsh-pcs';
import { readStatements } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { EditCommand } from '../../command/edit-command.ts';

export class Configure extends EditCommand {
  static override summary = 'Add a configuration object or set options, and commit immediately.';
  static override description =
    'Statements use crmsh syntax: node, primitive, rsc_template, group, clone, bundle, monitor, location, ' +
    'colocation, order, rsc_ticket, property, rsc_defaults, op_defaults, fencing_topology, tag, alert, role, ' +
    'acl_target, xml. Without arguments, statements are read from standard input and committed as one transaction. ' +
    'See docs/configuration.md for a guide.';
  static override examples = [
    '<%= config.bin %> configure primitive web ocf:heartbeat:nginx op monitor interval=10s',
    '<%= config.bin %> configure location web-on-n1 web 100: n1',
    '<%= config.bin %> configure property no-quorum-policy=stop',
  ];
  static override strict = false;
  static override usage = 'configure STATEMENT...';

  override async run(): Promise<EditResult> {
    // Tokens such as `-inf:` belong to the statement, so only known flags are extracted.
    const { flags: own, words } = takeFlags(this.argv, ['wait']);
    const { flags } = await this.parse(Configure, own);
    const fromInput = words.length === 0 && process.stdin.isTTY !== true;
    refuseDraftCommand(words[0] ?? '');
    const text = fromInput ? await readInput('-') : statementText(words);
    if (text.trim() === '') throw new HoldfastError('USAGE', { problem: 'missing configuration statement' });
    this.sourceText = text;
    const statements = readStatements(text);
    return this.change(flags, (draft) => draft.update(statements, 'create'), 'done');
  }
}

/** Rejects crmsh commands that act on a draft. @throws HoldfastError USAGE naming the equivalent command */
function refuseDraftCommand(word: string): void {
  if (!DRAFT_COMMANDS.has(word)) return;
  const instead = word === 'save' ? 'holdfast configure show --out FILE' : `holdfast crm configure ${word}`;
  throw new HoldfastError('USAGE', {
    problem: `"${word}" is not a configuration statement; use: ${instead}`,
  });
}
