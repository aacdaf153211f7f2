import { type EditResult, restrictStandardOutput, secretParameters } from '@holdfast/admin';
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
  value: Args.string({ description: 'Value to set' }),
};

/** A command that sets, shows or deletes one value of a resource. */
export abstract class ValueCommand extends EditCommand {
  static override baseFlags = {
    ...EditCommand.baseFlags,
    secrets: Flags.boolean({ description: 'Show passwords even on a terminal', default: false }),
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
    if (action === 'set' && value === undefined)
      throw new HoldfastError('USAGE', { problem: 'set requires a value' });
    const wanted = action === 'set' ? (value ?? '') : null;
    const edit = (draft: ConfigurationDraft): void =>
      this.section === 'meta' && wanted !== null
        ? setMetaValue(draft, id, name, wanted)
        : setResourceValue(draft, id, this.section, name, wanted);
    return this.change(flags, edit, 'done');
  }
}
