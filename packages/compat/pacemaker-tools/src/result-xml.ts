import { formatXml, type XmlOutput } from '@holdfast/formats';
import { type CommandCall, EXIT } from './command-call.ts';
import { errorTexts } from './programs/error-codes.ts';

/** Version of Pacemaker's XML output schema that the tools follow. */
const API_VERSION = '2.25';

/** Formats the `pacemaker-result` document that Pacemaker's tools print for `--output-as=xml`. */
export function resultXml(
  { program, args }: CommandCall,
  children: readonly XmlOutput[],
  { code, errors }: { readonly code: number; readonly errors: readonly string[] } = {
    code: EXIT.ok,
    errors: [],
  },
): string {
  const message = errorTexts('exit').find((each) => each.code === code)?.text;
  const list = errors.map((text) => ({ name: 'error', attributes: {}, children: [], text }));
  const errorElements = list.length === 0 ? [] : [{ name: 'errors', attributes: {}, children: list }];
  const status = { name: 'status', attributes: { code: String(code), message }, children: errorElements };
  const attributes = { 'api-version': API_VERSION, request: [program, ...args].join(' ') };
  return formatXml({ name: 'pacemaker-result', attributes, children: [...children, status] });
}
