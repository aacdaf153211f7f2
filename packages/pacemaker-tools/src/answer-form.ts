import { type CommandAnswer, type CommandCall, CommandFailure, EXIT, failedAnswer } from './command-call.ts';
import { resultXml } from './result-xml.ts';

/** Commands whose answers have a form and a place: `--output-as`, `--output-to`. */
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
 * Answers a call without the options that every command has which can answer in several forms, and gives the answer the
 * form and the place that they name. Whatever goes wrong is an answer, too.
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

/** True for a call that is to be answered in a document. */
export function isXmlAsked({ args }: CommandCall): boolean {
  return without(args, '--output-as').value === 'xml';
}

/** A change, or what was refused, says in a document only how it ended. */
function inDocument(call: CommandCall, answer: CommandAnswer): CommandAnswer {
  const { code, stdout, stderr } = answer;
  if (stdout.includes('<pacemaker-result')) return answer;
  const errors = stderr === '' ? [] : [stderr.trimEnd()];
  return { ...answer, stdout: resultXml(call, [], { code, errors }), stderr: '' };
}

/** Takes an option with its value out of the arguments; the last one counts. */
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
