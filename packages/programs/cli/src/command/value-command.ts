import { type EditResult, readSecretInput, restrictStandardOutput, secretParameters } from '@holdfast/admin';
import {
  ConfigurationDraft,
  type ResourceSection,
  resourceValue,
  setMetaValue,
  setResourceValue,
} from '@holdfast/formats';
import { HoldfastError, redactValue } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { EditCommand } from './edit-command.ts';

/** The arguments of a `ValueCommand`. oclif does not inherit arguments, so each subclass declares them. */
export const VALUE_ARGS = {
  id: Args.string({ description: 'Resource ID', required: true }),
  action: Args.string({
    description: 'Action to perform',
    required: true,
    options: ['set', 'show', 'delete'],
  }),
  name: Args.string({ description: 'Parameter or attribute name', required: true }),
  value: Args.string({
    description: 'Value to set; without it, a terminal prompts for the value and does not show it',
    // Otherwise oclif would take standard input for the value.
    ignoreStdin: true,
  }),
};

/** A command that sets, shows or deletes one value of a resource. */
export abstract class ValueCommand extends EditCommand {
  static override baseFlags = {
    ...EditCommand.baseFlags,
    secrets: Flags.boolean({ description: 'Show passwords even on a terminal', default: false }),
    'value-file': Flags.string({
      description: 'Read the value from this file, or "-" for standard input',
      helpValue: 'FILE',
    }),
  };
  protected abstract readonly section: ResourceSection;

  override async run(): Promise<EditResult | { value: string }> {
    const { args, flags } = await this.parse(this.ctor as typeof ValueCommand & { args: typeof VALUE_ARGS });
    const { id, action, name, value } = args;
    if (action === 'show') {
      const { configuration } = await this.reader(flags).configuration();
      const found = resourceValue(new ConfigurationDraft(configuration), id, this.section, name);
      if (found === undefined) throw new HoldfastError('NO_SUCH_OBJECT', { kind: `${name} of`, id });
      const client = this.client(flags);
      const hide = process.stdout.isTTY && !flags.secrets;
      const shown = hide ? redactValue(name, found, await secretParameters(client, configuration)) : found;
      if (this.section === 'params') restrictStandardOutput();
      this.printLines(shown);
      return { value: shown };
    }
    const wanted = action === 'set' ? await valueToSet(name, value, flags['value-file']) : null;
    const edit = (draft: ConfigurationDraft): void =>
      this.section === 'meta' && wanted !== null
        ? setMetaValue(draft, id, name, wanted)
        : setResourceValue(draft, id, this.section, name, wanted);
    return this.change(flags, edit, 'done');
  }
}

/** @throws HoldfastError USAGE */
async function valueToSet(
  name: string,
  argument: string | undefined,
  file: string | undefined,
): Promise<string> {
  if (argument !== undefined && file === undefined) return argument;
  // Standard input is read only on request, because it may be the rest of a script whose variable is unset.
  if (argument !== undefined || (file === undefined && !process.stdin.isTTY))
    throw new HoldfastError('USAGE', { problem: 'set requires a value or --value-file, but not both' });
  const value = (await readSecretInput(file ?? '-', `value of ${name}`)).replace(/\r?\n$/, '');
  if (value === '') throw new HoldfastError('USAGE', { problem: 'the value is empty' });
  return value;
}
