import type { XmlOutput } from '@holdfast/formats';
import { type CommandCall, CommandFailure, EXIT, succeed, type ToolResult } from '../command-call.ts';
import { lastOf, type OptionRule, readOptions } from '../read-options.ts';
import { resultXml } from '../result-xml.ts';
import { type ErrorKind, type ErrorText, errorTexts } from './error-codes.ts';

const RULES: readonly OptionRule[] = [
  { names: ['name', 'n'], value: 'none' },
  { names: ['list', 'l'], value: 'none' },
  { names: ['exit', 'X'], value: 'none' },
  { names: ['rc', 'r'], value: 'none' },
  { names: ['output-as'], value: 'text' },
  { names: ['verbose', 'V'], value: 'none' },
];

/** Implements `crm_error`, which explains Pacemaker's codes. Agents use it to build exit reasons. */
export async function crmError(call: CommandCall): Promise<ToolResult> {
  const positionals: string[] = [];
  const given = readOptions(call.args, RULES, undefined, positionals);
  const form = given.get('output-as') ?? 'text';
  if (form !== 'text' && form !== 'xml')
    throw new CommandFailure(EXIT.error, `Error creating output format ${form}: Unknown output format`);
  const chosen = lastOf(given, ['exit', 'rc']);
  const kind: ErrorKind = chosen === 'exit' ? 'exit' : chosen === 'rc' ? 'result' : 'legacy';
  const isList = given.has('list') || positionals.length === 0;
  const found = isList
    ? errorTexts(kind).filter(({ name }) => name !== '-')
    : positionals.map((arg) => errorText(kind, arg));
  const isNamed = given.has('name');
  if (form === 'xml')
    return succeed(
      resultXml(
        call,
        found.map((each) => elementOf(each, isNamed)),
      ),
    );
  return succeed(found.map((each) => `${isList ? listed(each, isNamed) : shown(each, isNamed)}\n`).join(''));
}

/** Looks up a code, parsed up to the first non-digit. A non-numeric argument gives the generic error. */
function errorText(kind: ErrorKind, arg: string): ErrorText {
  const number = Number.parseInt(arg, 10);
  const code = kind === 'legacy' ? Math.abs(number) : number;
  const known = errorTexts(kind).find((each) => each.code === code);
  if (known) return { ...known, name: known.name === '-' ? 'Unknown' : known.name };
  if (kind === 'exit') return { code, name: 'CRM_EX_UNKNOWN', text: 'Unknown exit status' };
  return { code, name: 'Unknown', text: code > 0 ? `Unknown error ${code}` : 'Error' };
}

function listed({ code, name, text }: ErrorText, isNamed: boolean): string {
  const number = String(code).padStart(5);
  return isNamed ? `${number}: ${name.padEnd(26)}  ${text}` : `${number}: ${text}`;
}

function shown({ name, text }: ErrorText, isNamed: boolean): string {
  return isNamed ? `${name} - ${text}` : text;
}

function elementOf({ code, name, text }: ErrorText, isNamed: boolean): XmlOutput {
  const named = isNamed ? { name } : {};
  const attributes = { code: String(code), ...named, description: text };
  return { name: 'result-code', attributes, children: [] };
}
