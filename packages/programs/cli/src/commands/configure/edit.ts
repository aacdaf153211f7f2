import {
  type EditResult,
  editText,
  fetchConfiguration,
  selectedIds,
  showConfiguration,
} from '@holdfast/admin';
import { readStatements } from '@holdfast/formats';
import { EditCommand } from '../../command/edit-command.ts';

export class ConfigureEdit extends EditCommand {
  static override summary = 'Edit the configuration or selected objects in $EDITOR, and commit the result.';
  static override description =
    'Objects that you remove from the text are deleted, and objects that you add are created. If the text cannot be ' +
    'parsed or the result is invalid, nothing is changed and your edits are saved in a file.';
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
    const edited = editText(text, process.env.VISUAL ?? process.env.EDITOR ?? 'vi');
    if (edited.text === text) {
      this.printLines('nothing was changed');
      return undefined;
    }
    this.sourceText = edited.text;
    try {
      const statements = readStatements(edited.text);
      const result = await this.change(flags, (draft) => draft.replaceSelection(ids, statements), {
        done: 'done',
        base,
      });
      edited.remove();
      return result;
    } catch (error) {
      this.logToStderr(`your edits are saved in ${edited.file}`);
      throw error;
    }
  }
}
