import { misused, type PcsMeaning, type PcsWords } from './pcs-words.ts';

/** `resource status`, `stonith status` and `status resources`, each `[ID] [node=NODE] [--hide-inactive]`. */
export function shownResources(
  words: readonly string[],
  kind: 'resource' | 'stonith',
  options: PcsWords['options'],
): PcsMeaning {
  const [node, ...nodes] = words.flatMap((each) => /^node=(.+)/.exec(each)?.[1] ?? []);
  const [id, ...others] = words.filter((each) => !/^node=./.test(each));
  if (others.length + nodes.length > 0) throw misused(`${kind} status [ID] [node=NODE]`);
  const isActive = options.has('hide-inactive');
  const parts = ['--exclude', 'all', '--include', 'resources', ...(isActive ? [] : ['--inactive'])];
  const about = [...(id ? ['--resource', id] : []), ...(node ? ['--node', node] : [])];
  const empty = `NO ${kind === 'stonith' ? 'stonith devices' : 'resources'} configured`;
  const call = {
    program: 'crm_mon',
    args: ['--one-shot', ...parts, ...about],
    list: {
      ...(id === undefined ? { kind, empty: isActive || node ? 'No active resources' : empty } : {}),
      hasLevels: kind === 'stonith' && about.length === 0,
    },
  };
  if (about.length > 0) return call;
  return { id: 'resource:list', argv: ['--only', kind === 'stonith' ? 'fencing' : 'services'], call };
}

/** A list of resources that `crm_mon` has made, with its title left out. */
export interface ResourceList {
  /** Only fence devices are shown, or only others. */
  readonly kind?: 'resource' | 'stonith';
  /** Said in place of an empty list. Absent: it is refused. */
  readonly empty?: string;
  /** Fencing levels stand below. */
  readonly hasLevels: boolean;
}

/** The lines that are asked for. @throws HoldfastError USAGE where there have to be some */
export function linesOfList(text: string, { kind, empty }: ResourceList): string[] {
  const all = text.trimEnd().split('\n');
  const lines = all
    .slice(all.findIndex((line) => /^\S.* Resources:$/.test(line)) + 1)
    .filter((line) => !/^ *\* No (active )?resources$/.test(line))
    .filter((line) => kind === undefined || line.includes('\t(stonith:') === (kind === 'stonith'));
  if (lines.length > 0) return lines;
  if (empty === undefined) throw misused('there is no such resource');
  return [empty];
}
