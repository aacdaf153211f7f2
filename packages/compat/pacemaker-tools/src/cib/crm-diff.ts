import { readXml, type XmlElement } from '@holdfast/formats';
import {
  type CommandCall,
  CommandFailure,
  EXIT,
  inputOf,
  succeed,
  type ToolResult,
} from '../command-call.ts';
import { type OptionRule, readOptions } from '../read-options.ts';
import { applyPatch } from './apply-patch.ts';
import { makePatch, patchText } from './make-patch.ts';

export const RULES: readonly OptionRule[] = [
  { names: ['original', 'o'], value: 'text' },
  { names: ['original-string', 'O'], value: 'text' },
  { names: ['new', 'n'], value: 'text' },
  { names: ['new-string', 'N'], value: 'text' },
  { names: ['patch', 'p'], value: 'text' },
  { names: ['cib', 'c'], value: 'none' },
  { names: ['stdin', 's'], value: 'none' },
  { names: ['no-version', 'u'], value: 'none' },
  { names: ['verbose', 'V'], value: 'none' },
];

/** Implements `crm_diff`, which computes the patch between two XML documents or applies a patch. */
export async function crmDiff(call: CommandCall): Promise<ToolResult> {
  const given = readOptions(call.args, RULES);
  const [asCib, withoutVersion] = [given.has('cib'), given.has('no-version')];
  if (asCib && withoutVersion)
    throw new CommandFailure(EXIT.usage, '-u/--no-version incompatible with -c/--cib');
  const read = (file: string | undefined, text: string | undefined, which: string): XmlElement => {
    try {
      return readXml(text ?? inputOf(call, file ?? ''));
    } catch (error) {
      const message = `Could not parse the ${which} XML fragment: ${(error as Error).message}`;
      throw new CommandFailure(EXIT.data, message);
    }
  };
  // With `--stdin`, the document that is not given as a file is read from standard input.
  const piped = given.has('stdin') ? '-' : undefined;
  const before = read(given.get('original') ?? piped, given.get('original-string'), 'first');
  const patch = given.get('patch');
  const after = read(
    patch ?? given.get('new') ?? piped,
    patch ? undefined : given.get('new-string'),
    'second',
  );
  if (patch !== undefined) {
    applyPatch(before, after, asCib);
    return succeed(patchText(before));
  }
  if (before.name !== after.name)
    throw new CommandFailure(EXIT.data, `Cannot compare <${before.name}> with <${after.name}>`);
  const made = makePatch(before, after, { asCib, withoutVersion });
  return made ? { code: EXIT.error, stdout: patchText(made), stderr: '' } : succeed('');
}
