import { type CommandCall, CommandFailure, EXIT, errorResult, type ToolResult } from './command-call.ts';
import { resultXml } from './result-xml.ts';

/** Tools whose `--output-as` and `--output-to` options are handled here. */
const WITH_OUTPUT_OPTIONS: readonly string[] = [
  'attrd_updater',
  'crm_attribute',
  'crm_error',
  'crm_resource',
  'crm_rule',
  'crm_verify',
  'crmadmin',
  'iso8601',
  'stonith_admin',
];

/** Runs a tool and applies `--output-as` and `--output-to`. Errors are returned as a result, never thrown. */
export async function runWithOutputOptions(
  call: CommandCall,
  answer: (call: CommandCall) => Promise<ToolResult>,
): Promise<ToolResult> {
  const toFailure = (error: unknown): ToolResult => errorResult(call.program, error);
  if (!WITH_OUTPUT_OPTIONS.includes(call.program)) return answer(call).catch(toFailure);
  const { args, file } = takeOutputFile(call);
  const format = extractOption(args, '--output-as').value ?? 'text';
  const unknown = `Error creating output format ${format}: Unknown output format`;
  if (format !== 'text' && format !== 'xml') return toFailure(new CommandFailure(EXIT.error, unknown));
  const plain = await answer({ ...call, args }).catch(toFailure);
  const written = format === 'xml' ? wrapInXml(call, plain) : plain;
  return file === '-' ? written : { ...written, report: { file, everySeconds: 0, pidFile: '' } };
}

/** Removes `--output-to` from the arguments if the tool has the common output options. `-` is standard output. */
export function takeOutputFile({ program, args }: CommandCall): {
  readonly args: readonly string[];
  readonly file: string;
} {
  if (!WITH_OUTPUT_OPTIONS.includes(program)) return { args, file: '-' };
  const { args: rest, value: file = '-' } = extractOption(args, '--output-to');
  return { args: rest, file };
}

export function isXmlRequested({ args }: CommandCall): boolean {
  return extractOption(args, '--output-as').value === 'xml';
}

/** Wraps a plain result in a `pacemaker-result` document that holds only the exit status and errors. */
function wrapInXml(call: CommandCall, answer: ToolResult): ToolResult {
  const { code, stdout, stderr } = answer;
  if (stdout.includes('<pacemaker-result')) return answer;
  const errors = stderr === '' ? [] : [stderr.trimEnd()];
  return { ...answer, stdout: resultXml(call, [], { code, errors }), stderr: '' };
}

/** Removes all occurrences of an option from the arguments and returns the value of the last one. */
function extractOption(
  args: readonly string[],
  name: string,
): { readonly args: readonly string[]; readonly value?: string } {
  const at = args.findLastIndex((each) => each === name || each.startsWith(`${name}=`));
  if (at < 0) return { args };
  const arg = args[at] ?? '';
  const hasSeparateValue = arg === name;
  const value = hasSeparateValue ? args[at + 1] : arg.slice(name.length + 1);
  const left = extractOption(args.toSpliced(at, hasSeparateValue ? 2 : 1), name).args;
  return value === undefined ? { args: left } : { args: left, value };
}
