import { expiryOf } from '@holdfast/admin';
import {
  banNode,
  type ConfigurationDraft,
  clearMoves,
  findInBlocks,
  movesOf,
  preferNode,
} from '@holdfast/formats';
import { isTrue } from '@holdfast/model';
import { isExpired } from '@holdfast/pacemaker-tools';
import type { TranslatedCommand } from '../crm/crm-arguments.ts';
import { type PcsArguments, type PcsTranslation, usageError } from './pcs-arguments.ts';
import { STATUS } from './pcs-cluster.ts';
import { failuresView } from './pcs-failcount.ts';
import { resourceOf } from './pcs-resource-tree.ts';

/** Translates `move`, `move-with-constraint` and `ban`, each `ID [NODE] [lifetime=TIME] [--promoted]`. */
export function translateMove(
  command: string,
  args: readonly string[],
  options: PcsArguments['options'],
): PcsTranslation {
  if (options.has('promoted')) return translatePromotedMove(command, args);
  const words = args.flatMap((each) => {
    const lifetime = lifetimeOf(each);
    return lifetime === undefined ? [each] : ['--for', lifetime];
  });
  if (command === 'ban') return { id: 'resource:ban', argv: words };
  return { id: 'resource:move', argv: command === 'move' ? words : [...words, '--keep', '--wait', '0'] };
}

/** Translates a move or ban with `--promoted`, which affects only the promoted role. */
function translatePromotedMove(command: string, args: readonly string[]): PcsTranslation {
  const [id, node] = args.filter((each) => lifetimeOf(each) === undefined);
  if (command === 'move')
    throw usageError(
      'to move a promoted instance, use "move-with-constraint ID NODE --promoted", then "clear ID"',
    );
  if (id === undefined || node === undefined)
    throw usageError(`usage: pcs resource ${command} ID NODE --promoted`);
  const lifetime = args.flatMap((each) => lifetimeOf(each) ?? [])[0];
  return {
    nodes: [node],
    edit: (draft, _agent, _named, nowMs = Date.now()) => {
      refuseUnlessPromotable(draft, id);
      const place = { node, role: 'Promoted', ...expiryOf(lifetime, nowMs) };
      if (command === 'ban') return banNode(draft, id, place);
      clearMoves(draft, id);
      preferNode(draft, id, place);
    },
  };
}

/** Requires a promotable clone or a bundle. @throws HoldfastError NO_SUCH_OBJECT, USAGE */
function refuseUnlessPromotable(draft: ConfigurationDraft, id: string): void {
  const found = resourceOf(draft, id);
  const isPromotable = found.kind === 'clone' && isTrue(findInBlocks(found.clone.meta, 'promotable'));
  if (!isPromotable && found.kind !== 'bundle')
    throw usageError(`--promoted requires a promotable clone, and ${id} is not one`);
}

function lifetimeOf(word: string): string | undefined {
  return /^lifetime=(.+)$/.exec(word)?.[1];
}

/** Translates `restart ID`. A single instance of a clone cannot be restarted. */
export function translateRestart([id = '', node]: readonly string[]): TranslatedCommand {
  if (node !== undefined) throw usageError(`a restart applies to all instances of ${id}: omit "${node}"`);
  return { id: 'resource:restart', argv: [id] };
}

/** Translates `cleanup` and `refresh`, each `[ID] [node=NODE]`. */
export function translateCleanup(command: 'cleanup' | 'refresh', args: readonly string[]): TranslatedCommand {
  const { id = '', node } = parseCleanupTarget(args);
  return { id: `resource:${command}`, argv: node === undefined ? (id === '' ? [] : [id]) : [id, node] };
}

/** Translates `failcount [show|reset] ...`. A reset is a cleanup. */
export function translateFailcount(
  [command, ...args]: readonly string[],
  options: PcsArguments['options'],
): PcsTranslation {
  const isCommand = command === 'show' || command === 'reset';
  const words = isCommand || command === undefined ? args : [command, ...args];
  if (command === 'reset') return translateCleanup('cleanup', words);
  const [id, node] = [
    words.find((each) => !each.includes('=')),
    words.flatMap((each) => /^node=(.+)/.exec(each)?.[1] ?? [])[0],
  ];
  const query =
    id === undefined ? STATUS : { id: 'resource:failcount', argv: [id, 'show', ...(node ? [node] : [])] };
  return { ...query, counts: failuresView(words, options.has('full')) };
}

/** Parses `[ID] [node=NODE]`. Operation filters are rejected, because a cleanup covers all operations. */
function parseCleanupTarget(args: readonly string[]): { readonly id?: string; readonly node?: string } {
  const operation = args.find((each) => /^(operation|interval)=/.test(each));
  if (operation !== undefined) throw usageError(`a cleanup applies to all operations: omit "${operation}"`);
  const named = args.find((each) => each.startsWith('node='))?.slice('node='.length);
  const [id, node = named] = args.filter((each) => !each.startsWith('node='));
  return { ...(id === undefined ? {} : { id }), ...(node === undefined ? {} : { node }) };
}

/** Translates `clear --expired ID [NODE]`, which removes only expired moves and bans. */
export function clearExpired([id = '', node]: readonly string[]): PcsTranslation {
  return {
    edit: (draft) => {
      resourceOf(draft, id);
      const gone = movesOf(draft, id, node).flatMap((each) => (isExpired(each) ? [each.constraint.id] : []));
      if (gone.length > 0) draft.delete(gone);
    },
  };
}

/** Translates `debug-start ID` and its siblings, which run the agent on the local node. */
export function translateDebug(
  action: string,
  args: readonly string[],
  options: PcsArguments['options'],
): PcsTranslation {
  const [id, ...others] = args;
  if (id === undefined || others.length > 0) throw usageError(`usage: pcs resource debug-${action} ID`);
  const option = `--force-${action === 'monitor' ? 'check' : action}`;
  return {
    program: 'crm_resource',
    args: ['-r', id, option, ...(options.has('force') ? ['--force'] : [])],
  };
}
