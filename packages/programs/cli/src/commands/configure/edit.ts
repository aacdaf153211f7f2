import {
  type EditResult,
  editText,
  fetchConfiguration,
  selectedIds,
  showConfiguration,
} from '@holdfast/admin';
import { readStatements } from '@holdfast/formats';
import { confirm, isTerminal } from '../../command/confirmation.ts';
import { EditCommand } from '../../command/edit-command.ts';
import { editUntilAccepted } from '../../command/edit-until-accepted.ts';

export class ConfigureEdit extends EditCommand {
  static override summary = 'Edit the configuration or selected objects in $EDITOR, and commit the result.';
  static override description =
    'Objects that you remove from the text are deleted, and objects that you add are created. If the text cannot be ' +
    'parsed or the result is invalid, nothing is changed, and the command offers to reopen the editor at the error. ' +
    'If you decline, your edits are saved in a file.';
  static override examples = [
    '<%= config.bin %> configure edit web',
    '<%= config.bin %> configure edit type:location',
  ];
  static override strict = false;
  static override usage = 'configure edit [ID|type:TYPE]...';

  override async run(): Promise<EditResult | undefined> {
    const { argv, flags } = await this.parse(ConfigureEdit);
    const words = argv.map(String);
    const base = await fetchConfiguration(this.client(flags));
    const { configuration } = base;
    const text = showConfiguration(configuration, { words });
    const ids = selectedIds(configuration, words);
    return editUntilAccepted(text, {
      edit: (current, line) => editText(current, process.env.VISUAL ?? process.env.EDITOR ?? 'vi', line),
      confirm: isTerminal() ? confirm : undefined,
      report: (line) => this.logToStderr(line),
      accept: async (edited) => {
        if (edited === text) return void this.printLines('nothing was changed');
        this.sourceText = edited;
        const statements = readStatements(edited);
        return this.change(flags, (draft) => draft.replaceSelection(ids, statements), {
          done: 'done',
          base,
          source: { text: edited },
        });
      },
    });
  }
}
