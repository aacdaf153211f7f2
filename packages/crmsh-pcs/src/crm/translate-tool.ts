import { HoldfastError } from '@holdfast/model';
import type { TranslatedCommand } from './crm-arguments.ts';

const STATUS: TranslatedCommand = { id: 'status', argv: ['--all'] };

/** Programs that only ask; everything that Pacemaker's others do, the daemon does itself. */
const TOOLS: Readonly<Record<string, (args: readonly string[]) => TranslatedCommand>> = {
  crm_mon: () => STATUS,
  crm_simulate: (args) => ({ id: 'crm-simulate', argv: args }),
  crm_resource: (args) => ({
    id: args.includes('--restart') ? 'resource:restart' : 'resource:why',
    argv: resourceOf(args),
  }),
  crm_node: (args) => ({ id: 'cluster:remove', argv: optionOf(args, ['-R', '--remove']) }),
};

/** Questions that the daemon's own answers leave out, of programs that do more than to ask. */
const ASKED: Readonly<Record<string, readonly string[]>> = {
  crm_resource: ['--why', '-Y', '--restart'],
  crm_node: ['-R', '--remove'],
};

/** Names of the programs that are answered here. */
export const TOOL_NAMES: readonly string[] = Object.keys(TOOLS);

/** True if a command of ours answers this question, and not the program's own counterpart. */
export function isAsked(name: string, args: readonly string[]): boolean {
  const options = ASKED[name] ?? [];
  // What is asked of all resources, or for a program, is answered as by the counterpart.
  const isForProgram = /--output-as[= ]xml/.test(args.join(' ')) && !args.includes('--restart');
  if (name === 'crm_resource' && (resourceOf(args).length === 0 || isForProgram)) return false;
  return args.some((word) => options.includes(word.replace(/^(--[^=]+)=.*/s, '$1')));
}

/**
 * Turns a call of a program of Pacemaker or Corosync into a command of ours.
 * @throws HoldfastError USAGE for one that only the daemon answers
 */
export function translateTool([name = '', ...args]: readonly string[]): TranslatedCommand {
  const isAnswered = !Object.hasOwn(ASKED, name) || isAsked(name, args);
  const tool = isAnswered && Object.hasOwn(TOOLS, name) ? TOOLS[name] : undefined;
  if (tool) return tool(args);
  const problem = `${name} is answered by the daemon of this machine, for root: it does not run, or you are not root`;
  throw new HoldfastError('USAGE', { problem });
}

function resourceOf(args: readonly string[]): string[] {
  return optionOf(args, ['-r', '--resource']).filter((id) => !id.startsWith('-'));
}

/** Value of an option, as `-x VALUE`, `-Vx VALUE`, `--word VALUE` or `--word=VALUE`. */
function optionOf(args: readonly string[], [letter = '', word = '']: readonly string[]): string[] {
  const joined = args.find((each) => each.startsWith(`${word}=`));
  if (joined !== undefined) return [joined.slice(word.length + 1)];
  const isOption = (each: string) =>
    each === word || (/^-[A-Za-z]+$/.test(each) && each.endsWith(letter.slice(1)));
  const at = args.findIndex(isOption);
  return at < 0 ? [] : args.slice(at + 1, at + 2);
}
