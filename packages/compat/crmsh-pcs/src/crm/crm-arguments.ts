import { takeFlags } from '@holdfast/admin';
import { parseBoolean, parseDurationMs } from '@holdfast/model';
import { wordTable } from '../word-table.ts';

export interface TranslatedCommand {
  readonly id: string;
  readonly argv: readonly string[];
}

/** Argument translators for the commands whose crmsh syntax differs from Holdfast's. */
const TRANSLATORS: Readonly<Record<string, (args: readonly string[]) => TranslatedCommand>> = {
  'resource:list': (args) =>
    args.length > 0 ? locate(args) : { id: 'tool', argv: ['crm_resource', '--list'] },
  'resource:locate': locate,
  'resource:operations': operationsOf,
  'resource:restart': (args) => each('restart', args),
  'resource:maintenance': (args) => ({ id: 'resource:maintenance', argv: onOffArguments(args) }),
  'resource:move': (args) => ({ id: 'resource:move', argv: moveArguments(args) }),
  'resource:ban': (args) => ({ id: 'resource:ban', argv: moveArguments(args) }),
  'resource:cleanup': (args) => ({
    id: 'resource:cleanup',
    argv: args.filter((each) => each !== 'force'),
  }),
  'resource:trace': trace,
  'node:standby': standby,
  'configure:load': (args) => ({ id: 'configure:load', argv: loadArguments(args) }),
  'agent:list': (args) => ({ id: 'agent:list', argv: args.length > 0 ? [args.join(':')] : [] }),
  'agent:show': (args) => ({ id: 'agent:show', argv: [agentName(args)] }),
  simulate: (args) => ({ id: 'simulate', argv: args.flatMap((each) => SIMULATE_FLAGS[each] ?? []) }),
};

/** The arguments of `configure ptest` that map to a `simulate` flag. The others select graphs and verbosity. */
const SIMULATE_FLAGS = wordTable<string>({ scores: '--scores', utilization: '--utilization' });

/** Translates crmsh's arguments for a Holdfast command. Holdfast flags may be mixed in. */
export function translateArguments(id: string, args: readonly string[]): TranslatedCommand {
  const { flags, words } = takeFlags(args);
  // Skip the translation if there are unknown flags, whose values would be mistaken for crmsh arguments.
  if (words.some((each) => each.startsWith('--') && each !== '--all')) return { id, argv: args };
  // Flags for JSON output or a timeout need the Holdfast command instead of the Pacemaker tool.
  const hasHoldfastFlags = flags.some((each) => /^--(?!socket|file)/.test(each));
  const command = TRANSLATORS[id]?.(words);
  if (!command || (command.id === 'tool' && hasHoldfastFlags)) return { id, argv: args };
  return { ...command, argv: withFlags(command, flags) };
}

/** Adds Holdfast flags to a command. For a tool they go before its name, as it may have options of those names. */
export function withFlags({ id, argv }: TranslatedCommand, flags: readonly string[]): readonly string[] {
  return id === 'tool' ? [...flags, ...argv] : [...argv, ...flags];
}

/** The `crm_mon` option for each argument of `crm status`. */
const STATUS_OPTIONS = wordTable<string>({
  full: '-ncrft',
  bynode: '-n',
  inactive: '-r',
  ops: '-o',
  timing: '-t',
  failcounts: '-f',
  verbose: '-V',
  quiet: '-Q',
  simple: '-s',
  tickets: '-c',
  noheaders: '-D',
  detail: '-R',
  brief: '-b',
  xml: '--output-as=xml',
  html: '--output-as=html',
});

/**
 * Translates `crm status` to `crm_mon`, whose output scripts parse. On a terminal or with Holdfast flags it becomes
 * `holdfast status`, which also gives reasons.
 */
export function translateStatus(args: readonly string[]): TranslatedCommand {
  const { flags, words } = takeFlags(args);
  const options = words.map((each) => STATUS_OPTIONS[each] ?? each);
  const hasHoldfastFlags = [...flags, ...words].some((each) => /^--(?!socket|file)/.test(each));
  if (hasHoldfastFlags || (words.length === 0 && process.stdout.isTTY))
    return { id: 'status', argv: ['--all', ...args] };
  const command = { id: 'tool', argv: ['crm_mon', '-1', ...(options.length > 0 ? options : ['-r'])] };
  return { ...command, argv: withFlags(command, flags) };
}

/** Translates `resource locate` to `crm_resource --locate`, whose output scripts parse. */
function locate(ids: readonly string[]): TranslatedCommand {
  if (ids.length !== 1) return each('locate', ids);
  return { id: 'tool', argv: ['crm_resource', '--locate', '--resource', ...ids] };
}

/** Translates `resource operations [RSC [NODE]]`. */
function operationsOf([id, node]: readonly string[]): TranslatedCommand {
  const chosen = [...(id ? ['--resource', id] : []), ...(node ? ['--node', node] : [])];
  return { id: 'tool', argv: ['crm_resource', '--list-operations', ...chosen] };
}

/** Runs a Holdfast command that takes one resource once for each of the given ids. */
function each(command: string, ids: readonly string[]): TranslatedCommand {
  if (ids.length < 2) return { id: `resource:${command}`, argv: ids };
  return { id: 'shell', argv: ids.map((id) => `resource ${command} ${id}`) };
}

/** Translates `RSC [on|off]`, accepting any spelling of the boolean. */
function onOffArguments([id = '', ...words]: readonly string[]): string[] {
  const state = (word: string): string => {
    const on = parseBoolean(word);
    return on === undefined ? word : on ? 'on' : 'off';
  };
  return [id, ...words.map(state)];
}

/** Translates `RSC [NODE] [LIFETIME] [force]`. `force` also overrides warnings. */
function moveArguments(args: readonly string[]): string[] {
  return args.flatMap((each, at) => {
    if (at === 0) return [each];
    if (each === 'force') return ['--force', '--yes'];
    return /^P/.test(each) && parseDurationMs(each) !== undefined ? ['--for', each] : [each];
  });
}

/** Translates `RSC [OPERATION] [INTERVAL] [DIRECTORY]`, recognizing each argument by its form. */
function trace([id = '', ...words]: readonly string[]): TranslatedCommand {
  const directory = words.find((each) => each.startsWith('/'));
  const interval = words.find((each) => /^\d+$/.test(each));
  const others = words.filter((each) => each !== directory && each !== interval && each !== 'force');
  const chosen = others.length > 0 && interval !== undefined ? [...others, interval] : others;
  return {
    id: 'resource:trace',
    argv: [id, ...chosen, ...(directory === undefined ? [] : ['--folder', directory])],
  };
}

/** Translates `node standby [NODE]... [reboot|forever]`. */
function standby(args: readonly string[]): TranslatedCommand {
  const argv = args.filter((each) => !['reboot', 'forever'].includes(each));
  return { id: 'node:standby', argv: args.includes('reboot') ? [...argv, '--until-reboot'] : argv };
}

/** Translates `load [xml] METHOD FILE`. The method `replace` keeps the node definitions. */
function loadArguments(args: readonly string[]): string[] {
  const [method = '', ...rest] = args.filter((each) => each !== 'xml');
  return method === 'replace' ? [method, ...rest, '--keep-nodes'] : [method, ...rest];
}

/** Builds an agent name from `CLASS:PROVIDER:TYPE` or `TYPE CLASS [PROVIDER]`. */
function agentName([type = '', agentClass, provider]: readonly string[]): string {
  return [agentClass, provider, type].filter((each) => each !== undefined).join(':');
}
