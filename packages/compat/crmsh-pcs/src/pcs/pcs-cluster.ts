import { type ConfigurationDraft, findInBlocks } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import type { TranslatedCommand } from '../crm/crm-arguments.ts';
import { asLine } from '../crm/translate-crm.ts';
import { wordTable } from '../word-table.ts';
import { type PcsArguments, type PcsTranslation, SHOW_COMMANDS, usageError } from './pcs-arguments.ts';
import { pushCib } from './pcs-cib-push.ts';
import { assignPairs, byName, type Pair, pairsOf, refuseNonIntegers } from './pcs-nvpairs.ts';
import { membersView } from './views/members-view.ts';

/** The Holdfast command that shows the full status. */
export const STATUS: TranslatedCommand = { id: 'status', argv: ['--all'] };

/** The node attribute that each command sets or removes. */
const SWITCHES = wordTable<Pair>({
  standby: ['standby', 'on'],
  unstandby: ['standby', null],
  maintenance: ['maintenance', 'on'],
  unmaintenance: ['maintenance', null],
});

/** Translates `pcs node`. Returns undefined for an unknown subcommand. */
export function pcsNode({ words, options }: PcsArguments): PcsTranslation | undefined {
  const [command = '', ...args] = words;
  const [name = '', ...pairs] = args;
  const switched = SWITCHES[command];
  if (switched) {
    const isAll = options.has('all');
    if (isAll === args.length > 0) throw usageError(`usage: pcs node ${command} NODE...|--all`);
    return {
      done: `${isAll ? 'all nodes' : args.join(' ')}: ${command}`,
      nodes: isAll ? 'all' : args,
      edit: (draft, _agent, nodes) => {
        for (const each of nodes) changeNode(draft, each, 'attributes', [switched]);
      },
    };
  }
  if (command !== 'attribute' && command !== 'utilization') return undefined;
  if (options.has('output-format') && (pairs.length > 0 || options.has('name')))
    throw usageError('--output-format cannot be used with --name or NAME=VALUE');
  if (pairs.length === 0) return { id: 'configure:show', argv: name === '' ? ['type:node'] : [name] };
  const given = pairsOf(pairs);
  if (command === 'attribute')
    return {
      nodes: [name],
      edit: (draft) => {
        if (!options.has('force')) refuseMissing(draft, name, given);
        changeNode(draft, name, 'attributes', given);
      },
    };
  refuseNonIntegers(given);
  return { nodes: [name], edit: (draft) => changeNode(draft, name, 'utilization', byName(given)) };
}

/** Rejects the removal of an attribute that the node does not have. @throws HoldfastError NO_SUCH_OBJECT */
function refuseMissing(draft: ConfigurationDraft, name: string, pairs: readonly Pair[]): void {
  const found = draft.find(name);
  const attributes = found?.kind === 'node' ? found.node.attributes : [];
  const missing = pairs.find(([key, value]) => value === null && findInBlocks(attributes, key) === undefined);
  if (missing)
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: `attribute of ${name} named`, id: missing[0] });
}

/** Changes a node's attributes or utilization, adding the node to the configuration if necessary. */
function changeNode(
  draft: ConfigurationDraft,
  name: string,
  part: 'attributes' | 'utilization',
  pairs: readonly Pair[],
): void {
  const found = draft.find(name);
  const node = found?.kind === 'node' ? found.node : { id: name, name, attributes: [], utilization: [] };
  const id = `nodes-${node.id ?? name}${part === 'utilization' ? '-utilization' : ''}`;
  const [first, ...others] = assignPairs(node[part], pairs);
  if (first) draft.replace({ kind: 'node', node: { ...node, [part]: [{ id, ...first }, ...others] } });
}

/** Translates `pcs cluster`. Returns undefined for an unsupported subcommand. */
export function pcsCluster({ words, options }: PcsArguments): PcsTranslation | undefined {
  const [command = '', ...args] = words;
  switch (command) {
    case 'cib': {
      const [, scope] = /^scope=(.+)/.exec(args.length === 1 ? (args[0] ?? '') : '') ?? [];
      if (scope !== undefined) return { program: 'cibadmin', args: ['--query', '--scope', scope] };
      if (args.some(selectsPart)) return undefined;
      if (args[0] === undefined) return { id: 'configure:show', argv: ['xml'] };
      return { id: 'shell', argv: ['configure', asLine(['save', 'xml', args[0]])] };
    }
    case 'cib-push':
      return pushCib(args);
    case 'config':
      return ['', 'show'].includes(args.join(' '))
        ? { id: 'node:list', argv: [], members: membersView }
        : undefined;
    case 'verify':
      return { id: 'verify', argv: args };
    case 'start':
    case 'stop':
      if (options.has('all') && args.length > 0)
        throw usageError(`usage: pcs cluster ${command} [NODE...|--all]`);
      return { action: command, nodes: options.has('all') ? 'all' : args };
    case 'report':
      return { id: 'report', argv: args };
    case 'node':
      return ['remove', 'delete'].includes(args[0] ?? '')
        ? { id: 'cluster:remove', argv: args.slice(1) }
        : undefined;
    default:
      return undefined;
  }
}

/** Returns true if the argument selects a part of the CIB. Only complete files can be saved. */
function selectsPart(arg: string): boolean {
  return /^(scope|diff-against)=/.test(arg);
}

/** Translates `pcs config`. Returns undefined for an unsupported subcommand. */
export function pcsConfig({ words }: PcsArguments): PcsTranslation | undefined {
  const [command = '', action = '', version = ''] = words;
  if (SHOW_COMMANDS.includes(command)) return { id: 'configure:show', argv: [] };
  if (command !== 'checkpoint') return undefined;
  if (action === '') return { id: 'configure:versions', argv: [] };
  if (action === 'restore') return { id: 'configure:restore', argv: [version] };
  return action === 'diff' ? { id: 'configure:diff', argv: words.slice(2) } : undefined;
}
