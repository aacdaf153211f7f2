import { type CommandAnswer, type CommandCall, CommandFailure, EXIT, failedAnswer } from './command-call.ts';
import { resultXml } from './result-xml.ts';

/** Tools whose `--output-as` and `--output-to` options are handled here. */
const FORMED: readonly string[] = [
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

/**
 * Runs a tool and applies the common output options: `--output-as` selects text or XML, and `--output-to` a file.
 * Errors are returned as a result, never thrown.
 */
export async function answerInForm(
  call: CommandCall,
  answer: (call: CommandCall) => Promise<CommandAnswer>,
): Promise<CommandAnswer> {
  const told = (error: unknown): CommandAnswer => failedAnswer(call.program, error);
  if (!FORMED.includes(call.program)) return answer(call).catch(told);
  const { args, file } = takeOutputFile(call);
  const form = without(args, '--output-as').value ?? 'text';
  const unknown = `Error creating output format ${form}: Unknown output format`;
  if (form !== 'text' && form !== 'xml') return told(new CommandFailure(EXIT.error, unknown));
  const plain = await answer({ ...call, args }).catch(told);
  const written = form === 'xml' ? inDocument(call, plain) : plain;
  return file === '-' ? written : { ...written, report: { file, everySeconds: 0, pidFile: '' } };
}

/** Removes `--output-to` from the arguments of a program that shares this option. The file `-` is standard output. */
export function takeOutputFile({ program, args }: CommandCall): {
  readonly args: readonly string[];
  readonly file: string;
} {
  if (!FORMED.includes(program)) return { args, file: '-' };
  const { args: rest, value: file = '-' } = without(args, '--output-to');
  return { args: rest, file };
}

/** Whether the invocation requests XML output. */
export function isXmlAsked({ args }: CommandCall): boolean {
  return without(args, '--output-as').value === 'xml';
}

/** Wraps a plain result in a `pacemaker-result` document that holds only the exit status and errors. */
function inDocument(call: CommandCall, answer: CommandAnswer): CommandAnswer {
  const { code, stdout, stderr } = answer;
  if (stdout.includes('<pacemaker-result')) return answer;
  const errors = stderr === '' ? [] : [stderr.trimEnd()];
  return { ...answer, stdout: resultXml(call, [], { code, errors }), stderr: '' };
}

/** Removes all occurrences of an option from the arguments and returns the value of the last one. */
function without(
  args: readonly string[],
  name: string,
): { readonly args: readonly string[]; readonly value?: string } {
  const at = args.findLastIndex((each) => each === name || each.startsWith(`${name}=`));
  if (at < 0) return { args };
  const word = args[at] ?? '';
  const isApart = word === name;
  const value = isApart ? args[at + 1] : word.slice(name.length + 1);
  const left = without(args.toSpliced(at, isApart ? 2 : 1), name).args;
  return value === undefined ? { args: left } : { args: left, value };
}
