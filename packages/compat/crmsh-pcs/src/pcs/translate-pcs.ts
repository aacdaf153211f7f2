import { wordTable } from '../word-table.ts';
import { pcsAcl } from './pcs-acl.ts';
import { pcsAlert } from './pcs-alert.ts';
import {
  PCS_LEVELS,
  type PcsArguments,
  type PcsQuery,
  type PcsTranslation,
  parsePcsArguments,
  usageError,
} from './pcs-arguments.ts';
import { pcsBundle } from './pcs-bundle.ts';
import { pcsCluster, pcsConfig, pcsNode, STATUS } from './pcs-cluster.ts';
import { clusterStatus, fullStatus } from './pcs-cluster-status.ts';
import { pcsConstraint } from './pcs-constraint.ts';
import { pcsCib } from './pcs-description.ts';
import { disable, enable, manage, unmanage } from './pcs-enable-manage.ts';
import { pcsLevel } from './pcs-fencing-levels.ts';
import {
  addToGroup,
  cloneResource,
  deleteResources,
  removeFromGroup,
  unclone,
} from './pcs-groups-and-clones.ts';
import { assignPairs, byName, pairsOf, refuseNonIntegers } from './pcs-nvpairs.ts';
import { addOperation, removeOperation } from './pcs-operations.ts';
import { pcsDefaults, pcsProperty } from './pcs-properties-and-defaults.ts';
import { pcsReplacement } from './pcs-replacements.ts';
import { createResource, updateResource } from './pcs-resource.ts';
import {
  clearExpired,
  translateCleanup,
  translateDebug,
  translateFailcount,
  translateMove,
  translateRestart,
} from './pcs-resource-actions.ts';
import { translateResourceStatus } from './pcs-resource-status.ts';
import { changeMeta, changePrimitive } from './pcs-resource-tree.ts';
import { pcsTag } from './pcs-tag.ts';
import { versionText } from './pcs-version.ts';
import { jsonViewOf } from './views/json-view.ts';
import { membersJsonView } from './views/members-view.ts';
import { viewOf, viewOptionsOf } from './views/select-view.ts';

type Level = (given: PcsArguments) => PcsTranslation | undefined;

const LEVELS: Readonly<Record<(typeof PCS_LEVELS)[number], Level>> = {
  status,
  resource,
  stonith,
  constraint: pcsConstraint,
  property: pcsProperty,
  node: pcsNode,
  cluster: (given) => (given.words[0] === 'status' ? steadyClusterStatus() : pcsCluster(given)),
  quorum: ({ words }) => (['', 'status'].includes(words[0] ?? '') ? STATUS : undefined),
  config: pcsConfig,
  tag: pcsTag,
  alert: pcsAlert,
  acl: pcsAcl,
  cib: pcsCib,
};

/** The commands that accept each option. Any other command rejects the option instead of ignoring it. */
const ACCEPTED_BY = wordTable<RegExp>({
  after: /^(resource create|resource group add|stonith create|tag update)/,
  before: /^(resource create|resource group add|stonith create|tag update)/,
  disabled: /^(resource create|resource bundle|stonith create)/,
  group: /^(resource|stonith) create/,
  monitor: /^(resource|stonith) (un)?manage/,
  expired: /^resource clear/,
  'no-default-ops': /^(resource|stonith) create/,
  off: /^stonith fence/,
  promoted: /^resource (move|ban|clear)/,
  safe: /^resource disable/,
  simulate: /^resource (safe-)?disable/,
});

/** Translates a pcs command line to a Holdfast command, tool call or edit. @throws HoldfastError USAGE */
export function translatePcs(argv: readonly string[]): PcsTranslation {
  const { words, options } = parsePcsArguments(argv);
  const [level = 'status', ...rest] = words;
  if (options.has('version')) return { text: versionText(options) };
  for (const name of options.keys()) {
    if (ACCEPTED_BY[name]?.test(words.join(' ')) !== false) continue;
    const typed = name === 'promoted' && argv.some((each) => /^--master(=|$)/.test(each)) ? 'master' : name;
    const instead = name === 'promoted' && rest[0] === 'create' ? '; use the keyword "promotable"' : '';
    throw usageError(`"pcs ${words.slice(0, 3).join(' ')}" does not accept --${typed}${instead}`);
  }
  const known = PCS_LEVELS.find((each) => each === level);
  const translation = known && LEVELS[known]({ words: rest, options });
  if (translation) return 'id' in translation ? inFormat(translation, { words, options }) : translation;
  const instead = pcsReplacement(words);
  const requested = words.slice(0, 2).join(' ');
  throw usageError(`"pcs ${requested}" is not supported${instead ? `; instead: ${instead}` : ''}`);
}

/** Applies `--output-format=text|json|cmd` to a query. */
function inFormat(command: PcsQuery, given: PcsArguments): PcsTranslation {
  const format = given.options.get('output-format');
  if (format === 'json') {
    if (command.members) return { ...command, members: membersJsonView };
    const view = command.id === 'configure:show' && jsonViewOf(given.words, viewOptionsOf(given.options));
    return view ? { ...command, view } : { id: command.id, argv: [...command.argv, '--json'] };
  }
  const isCommand = format === 'cmd' && ['resource', 'stonith'].includes(given.words[0] ?? '');
  if (format === undefined || format === 'text' || isCommand) {
    const view = ['configure:show', 'node:list'].includes(command.id) ? viewOf(given) : undefined;
    return view ? { ...command, view } : command;
  }
  // For `cmd`, print crm statements, which also recreate the configuration.
  if (format === 'cmd' && command.id === 'configure:show') return command;
  throw usageError(`unsupported output format "${format}": expected text or json`);
}

/**
 * Translates `cluster status`. Ansible's module reports a change if two calls print different text, so the current time
 * is left out.
 */
function steadyClusterStatus(): PcsQuery {
  const query = clusterStatus();
  return query.call ? { ...query, call: { ...query.call, omits: /\* Last updated:/ } } : query;
}

function status({ words, options }: PcsArguments): PcsTranslation | undefined {
  switch (words[0]) {
    case 'resources':
      return translateResourceStatus(words.slice(1), 'resource', options);
    case 'nodes':
      return { id: 'node:list', argv: [] };
    case 'xml':
      return { program: 'crm_mon', args: ['--one-shot', '--inactive', '--output-as', 'xml'] };
    case 'wait':
      return { id: 'status', argv: ['--wait', 'idle', ...(words[1] ? ['--within', words[1]] : [])] };
    case undefined:
    case 'status':
      return fullStatus(options);
    case 'cluster':
      return clusterStatus();
    case 'quorum':
      return STATUS;
    default:
      return undefined;
  }
}

function resource({ words, options }: PcsArguments): PcsTranslation | undefined {
  const [command = 'status', ...args] = words;
  const [first = '', ...rest] = args;
  switch (command) {
    case 'create':
      return createResource({ words: args, options });
    case 'standards':
      return { program: 'crm_resource', args: ['--list-standards'] };
    case 'providers':
      return { program: 'crm_resource', args: ['--list-ocf-providers'] };
    case 'agents':
      if (args.length === 1) return { program: 'crm_resource', args: ['--list-agents', first] };
      return { id: 'agent:list', argv: [] };
    case 'list':
      return { id: 'agent:list', argv: args.slice(0, 1) };
    case 'describe':
      return { id: 'agent:show', argv: args };
    case 'group':
      return group(args, options);
    case 'ungroup':
      return group(['remove', ...args], options);
    case 'bundle':
      return pcsBundle(args, options);
    case 'clone':
    case 'promotable':
      return { edit: (draft) => cloneResource(draft, first, [command, ...rest]) };
    case 'unclone':
      return { edit: (draft) => unclone(draft, first) };
    case 'op':
      return operations(args, options);
    case 'utilization':
      return utilization(args);
    case 'move':
    case 'move-with-constraint':
    case 'ban':
      return translateMove(command, args, options);
    case 'debug-start':
    case 'debug-stop':
    case 'debug-promote':
    case 'debug-demote':
    case 'debug-monitor':
      return translateDebug(command.slice('debug-'.length), args, options);
    default:
      return common({ words: [command, ...args], options }, 'resource');
  }
}

function utilization([id = '', ...words]: readonly string[]): PcsTranslation {
  if (words.length === 0) return { id: 'configure:show', argv: id === '' ? ['type:primitive'] : [id] };
  const pairs = byName(pairsOf(words));
  refuseNonIntegers(pairs);
  return {
    edit: (draft) =>
      changePrimitive(draft, id, (each) => ({ ...each, utilization: assignPairs(each.utilization, pairs) })),
  };
}

/** Translates the subcommands that `pcs resource` and `pcs stonith` share. */
function common({ words, options }: PcsArguments, kind: 'resource' | 'stonith'): PcsTranslation | undefined {
  const [command = 'status', ...args] = words;
  const given = { words: args, options };
  switch (command) {
    case 'status':
      return translateResourceStatus(args, kind, options);
    case 'config':
    case 'show':
      return {
        id: 'configure:show',
        argv: args.length > 0 ? args.map((each) => `${kind}:${each}`) : [`type:${kind}`],
      };
    case 'update':
      return updateResource(given, kind);
    case 'delete':
    case 'remove':
      if (args.length === 0) throw usageError(`usage: pcs ${kind} ${command} ID...`);
      return {
        done: `deleted ${args.join(', ')}`,
        stops: args,
        deletes: true,
        edit: (draft) => deleteResources(draft, args),
      };
    case 'enable':
      return enable(given);
    case 'disable':
      return disable(given);
    case 'safe-disable':
      return disable(given, true);
    case 'meta': {
      const [id = '', ...written] = args;
      if (written.length === 0) throw usageError(`usage: pcs ${kind} meta ID NAME=VALUE...`);
      const pairs = pairsOf(written);
      return { edit: (draft) => changeMeta(draft, id, (blocks) => assignPairs(blocks, pairs)) };
    }
    case 'defaults':
      return pcsDefaults('rsc_defaults', args);
    case 'manage':
      return manage(given);
    case 'unmanage':
      return unmanage(given);
    case 'failcount':
      return translateFailcount(args, options);
    case 'restart':
      return translateRestart(args);
    case 'clear':
      return options.has('expired') ? clearExpired(args) : { id: 'resource:clear', argv: args };
    case 'cleanup':
    case 'refresh':
      return translateCleanup(command, args);
    default:
      return undefined;
  }
}

function group(
  [command = 'list', id = '', ...members]: readonly string[],
  options: PcsArguments['options'],
): PcsTranslation | undefined {
  const [before, after] = [options.get('before'), options.get('after')];
  switch (command) {
    case 'list':
      return { id: 'configure:show', argv: ['type:group'] };
    case 'add': {
      const place = { ...(before ? { before } : {}), ...(after ? { after } : {}) };
      return { edit: (draft) => addToGroup(draft, { group: id, members, ...place }) };
    }
    case 'remove':
    case 'delete':
      return { edit: (draft) => removeFromGroup(draft, id, members) };
    default:
      return undefined;
  }
}

function operations(
  [command, ...args]: readonly string[],
  options: PcsArguments['options'],
): PcsTranslation | undefined {
  const [id = '', ...rest] = args;
  switch (command) {
    case 'defaults':
      return pcsDefaults('op_defaults', args);
    case 'delete':
    case 'remove':
      return { edit: (draft) => removeOperation(draft, args) };
    case 'add':
      return { edit: (draft) => addOperation(draft, id, rest, options.has('force')) };
    default:
      return undefined;
  }
}

function stonith({ words, options }: PcsArguments): PcsTranslation | undefined {
  const [command = 'status', ...args] = words;
  switch (command) {
    case 'create':
      return createResource({ words: args, options }, 'stonith:');
    case 'list':
      return { id: 'agent:list', argv: ['stonith'] };
    case 'describe':
      return { id: 'agent:show', argv: args.map((each) => `stonith:${each}`) };
    case 'fence':
      return { id: 'node:fence', argv: [...args, ...(options.has('off') ? ['--off'] : [])] };
    case 'level':
      return pcsLevel(args, options);
    case 'history':
      return fencingHistory(args);
    case 'op':
      return operations(args, options);
    case 'clear':
    case 'restart':
      return undefined;
    default:
      return common({ words: [command, ...args], options }, 'stonith');
  }
}

/** Translates `history [show [NODE]]`, and `history update`, which has nothing to do as the history is replicated. */
function fencingHistory([command = 'show', node, ...others]: readonly string[]): PcsTranslation {
  if (command === 'update' && node === undefined) return { text: 'the fencing history is up to date' };
  if (command === 'cleanup') throw usageError('the fencing history cannot be erased');
  if (command !== 'show' || others.length > 0) throw usageError('usage: pcs stonith history [show [NODE]]');
  return { ...STATUS, call: { program: 'stonith_admin', args: ['--history', node ?? '*'] } };
}
