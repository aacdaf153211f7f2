import type { NameValue } from '@holdfast/model';
import { MOVED_OPTIONS } from '../cib-xml/upgrade/upgrade-legacy-options.ts';
import type { Statement } from '../crm-syntax/statement.ts';

/** A statement that sets cluster options or defaults. */
export type SetStatement = Extract<
  Statement,
  { kind: 'options' | 'resource-defaults' | 'operation-defaults' }
>;

const SETS: readonly Statement['kind'][] = ['options', 'resource-defaults', 'operation-defaults'];

export function isSet(statement: Statement): statement is SetStatement {
  return SETS.includes(statement.kind);
}

const KINDS = { rsc_defaults: 'resource-defaults', op_defaults: 'operation-defaults' } as const;

/**
 * Converts deprecated cluster options to the resource or operation defaults that replaced them, as a CIB upgrade does,
 * and adds a note for each. The converted defaults come first, so that explicit defaults in the input override them.
 */
export function withoutMovedOptions(statement: SetStatement, notes: string[]): SetStatement[] {
  const { block } = statement;
  const isMoved = ({ name = '', value }: NameValue): boolean =>
    value !== undefined && Object.hasOwn(MOVED_OPTIONS, name);
  const moved = block.pairs.filter(isMoved);
  if (statement.kind !== 'options' || moved.length === 0 || block.rules.length > 0) return [statement];
  const defaults = moved.flatMap(({ name = '', value = '' }): SetStatement[] => {
    const target = MOVED_OPTIONS[name];
    if (target === undefined) return [];
    notes.push(`${name} is deprecated: ${target.section} ${target.name}=${value} is set instead`);
    return [{ kind: KINDS[target.section], block: { rules: [], pairs: [{ name: target.name, value }] } }];
  });
  const pairs = block.pairs.filter((each) => !isMoved(each));
  return pairs.length === 0 ? defaults : [...defaults, { ...statement, block: { ...block, pairs } }];
}
