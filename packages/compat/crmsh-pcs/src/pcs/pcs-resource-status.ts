import { type PcsArguments, type PcsTranslation, usageError } from './pcs-arguments.ts';

/** Translates `resource status`, `stonith status` and `status resources`, each `[ID] [node=NODE]`. */
export function translateResourceStatus(
  words: readonly string[],
  kind: 'resource' | 'stonith',
  options: PcsArguments['options'],
): PcsTranslation {
  const [node, ...nodes] = words.flatMap((each) => /^node=(.+)/.exec(each)?.[1] ?? []);
  const [id, ...others] = words.filter((each) => !/^node=./.test(each));
  if (others.length + nodes.length > 0) throw usageError(`usage: pcs ${kind} status [ID] [node=NODE]`);
  const isActive = options.has('hide-inactive');
  const section = `resources:${id === undefined ? kind : 'any'}`;
  const parts = ['--exclude', 'all', '--include', section, ...(isActive ? [] : ['--inactive'])];
  const about = [...(id ? ['--resource', id] : []), ...(node ? ['--node', node] : [])];
  const empty = `NO ${kind === 'stonith' ? 'stonith devices' : 'resources'} configured`;
  const call = {
    program: 'crm_mon',
    args: ['--one-shot', ...parts, ...about],
    list: {
      ...(id === undefined ? { empty: isActive || node ? 'No active resources' : empty } : {}),
      hasLevels: kind === 'stonith' && about.length === 0,
    },
  };
  if (about.length > 0) return call;
  return { id: 'resource:list', argv: ['--only', kind === 'stonith' ? 'fencing' : 'services'], call };
}
