import type { ConfigurationDraft } from '@holdfast/formats';
import { type FencingLevel, HoldfastError } from '@holdfast/model';
import { type PcsArguments, type PcsTranslation, usageError } from './pcs-arguments.ts';
import { isFenceDevice } from './pcs-resource-tree.ts';

/** Key of the single configuration object that holds all fencing levels. */
const TOPOLOGY = 'fencing_topology';
const KEYWORDS = ['target', 'stonith'];

type Target = Partial<Pick<FencingLevel, 'target' | 'targetPattern' | 'targetAttribute' | 'targetValue'>>;

/** Selects fencing levels. An absent field matches everything. */
interface Selection {
  readonly index?: string;
  readonly target?: Target;
  readonly devices?: string;
  /** Whether it is acceptable that no level matches, as in the legacy syntax of `clear`. */
  readonly isLoose?: boolean;
}

/**
 * Translates `stonith level [config]`, `add LEVEL TARGET DEVICE...`, `remove LEVEL [target TARGET] [stonith DEVICE...]`
 * and `clear [target TARGET | stonith DEVICE...]`. Returns undefined for an unknown subcommand.
 */
export function pcsLevel(
  [command = 'config', ...args]: readonly string[],
  options: PcsArguments['options'],
): PcsTranslation | undefined {
  switch (command) {
    case 'config':
      return { id: 'configure:show', argv: ['type:fencing_topology'] };
    case 'add':
      return {
        nodes: options.has('force') ? [] : args.slice(1, 2).filter((each) => !each.includes('%')),
        edit: (draft) => addLevel(draft, args, options.has('force')),
      };
    case 'remove':
    case 'delete': {
      const [index, ...rest] = args;
      if (index === undefined)
        throw usageError('usage: pcs stonith level remove LEVEL [target TARGET] [stonith DEVICE...]');
      return { edit: (draft) => removeLevels(draft, { ...selectionOf(draft, rest), index, isLoose: false }) };
    }
    case 'verify':
      return { id: 'configure:show', argv: ['type:fencing_topology'] };
    case 'clear':
      if (args.length > 1 && !KEYWORDS.includes(args[0] ?? ''))
        throw usageError('usage: pcs stonith level clear [target TARGET | stonith DEVICE...]');
      return { edit: (draft) => removeLevels(draft, selectionOf(draft, args)) };
    default:
      return undefined;
  }
}

function addLevel(
  draft: ConfigurationDraft,
  [written = '', target = '', ...words]: readonly string[],
  force: boolean,
): void {
  const devices = devicesOf(words);
  const index = written.replace(/^0+/, '');
  if (!/^[1-9]\d*$/.test(index) || devices.length === 0)
    throw usageError('usage: pcs stonith level add LEVEL TARGET DEVICE... (LEVEL is 1 or higher)');
  const unknownDevice = devices.find((id) => !isFenceDevice(draft.find(id)));
  if (unknownDevice !== undefined && (!force || !/^[A-Za-z_][\w.-]*$/.test(unknownDevice)))
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'fence device', id: unknownDevice });
  const added = { index, devices: devices.join(','), ...targetFrom(target) };
  const levels = levelsOf(draft);
  // Reject a duplicate index: Pacemaker would merge the two entries, but Holdfast would try them separately.
  if (levels.some((each) => isSelected(each, { index, target: added })))
    throw new HoldfastError('CONFIG_EXISTS', { id: `level ${index} of ${target}` });
  const id = `fl-${target.replace(/^\w+%|=.*$/g, '').replace(/[^\w.-]/g, '')}-${index}`;
  draft.replace({ kind: 'fencing-topology', levels: [...levels, { id, ...added }] });
}

function removeLevels(draft: ConfigurationDraft, selection: Selection): void {
  const levels = levelsOf(draft);
  const kept = levels.filter((each) => !isSelected(each, selection));
  if (kept.length === levels.length && Object.keys(selection).length > 0 && !selection.isLoose)
    throw new HoldfastError('NO_SUCH_OBJECT', {
      kind: 'fencing level',
      id: selection.index ?? 'with this target or device',
    });
  if (kept.length > 0) draft.replace({ kind: 'fencing-topology', levels: kept });
  else if (levels.length > 0) draft.delete([TOPOLOGY]);
}

function levelsOf(draft: ConfigurationDraft): readonly FencingLevel[] {
  const found = draft.find(TOPOLOGY);
  return found?.kind === 'fencing-topology' ? found.levels : [];
}

/** Parses `[target TARGET] [stonith DEVICE...]`, or the legacy form `[TARGET] [DEVICE...]`. */
function selectionOf(draft: ConfigurationDraft, words: readonly string[]): Selection {
  if (words.length === 0) return {};
  if (!words.some((each) => KEYWORDS.includes(each))) {
    const isDevices = devicesOf(words).every((id) => isFenceDevice(draft.find(id)));
    if (isDevices) return { devices: devicesOf(words).join(','), isLoose: true };
    const [target = '', ...devices] = words;
    return {
      target: targetFrom(target),
      isLoose: true,
      ...(devices.length > 0 ? { devices: devicesOf(devices).join(',') } : {}),
    };
  }
  const at = words.indexOf('stonith');
  const ofTarget = words[0] === 'target' ? words.slice(1, at < 0 ? undefined : at) : [];
  const devices = at < 0 ? [] : devicesOf(words.slice(at + 1));
  const [target] = ofTarget;
  if (ofTarget.length > 1 || (target === undefined && devices.length === 0))
    throw usageError('select fencing levels with "target TARGET" or "stonith DEVICE..."');
  return {
    ...(target === undefined ? {} : { target: targetFrom(target) }),
    ...(devices.length === 0 ? {} : { devices: devices.join(',') }),
  };
}

function devicesOf(words: readonly string[]): string[] {
  return words.flatMap((each) => each.split(',')).filter((each) => each !== '');
}

/** Parses a target: a node name, `regexp%PATTERN` or `attrib%NAME=VALUE`. */
function targetFrom(text: string): Target {
  const [, kind, rest = ''] = /^([a-z]+)%(.*)$/s.exec(text) ?? [];
  if (kind === 'regexp') return { targetPattern: rest };
  const [targetAttribute = '', targetValue = ''] = rest.split('=');
  if (kind === 'attrib' && !/^[^=]+=/.test(rest))
    throw usageError(`invalid target "${text}": expected attrib%NAME=VALUE`);
  if (kind === 'attrib') return { targetAttribute, targetValue };
  if (kind !== undefined && kind !== 'node')
    throw usageError(`invalid target type "${kind}": expected node, regexp or attrib`);
  return { target: kind === 'node' ? rest : text };
}

function isSelected(level: FencingLevel, { index, target, devices }: Selection): boolean {
  const keys = ['target', 'targetPattern', 'targetAttribute', 'targetValue'] as const;
  return (
    (index === undefined || level.index === index) &&
    (devices === undefined || level.devices === devices) &&
    (target === undefined || keys.every((key) => level[key] === target[key]))
  );
}
