import type { Statement } from '../crm-syntax/statement.ts';
import type { SetStatement } from './moved-options.ts';

/** The default set ids for statements that give none. */
const DEFAULT_SETS = {
  options: 'cib-bootstrap-options',
  'resource-defaults': 'rsc-options',
  'operation-defaults': 'op-options',
} as const;

/** Chooses the id of the option set that a statement without an id applies to. */
export function defaultSetId(
  { kind, block }: SetStatement,
  objects: readonly Statement[],
  isTaken: (id: string) => boolean,
): string {
  const usual = DEFAULT_SETS[kind];
  const free = (): string => {
    if (!isTaken(usual)) return usual;
    for (let number = 0; ; number++) if (!isTaken(`${usual}-${number}`)) return `${usual}-${number}`;
  };
  if (block.rules.length > 0) return free();
  // Unconditional values must not be merged into a set that has rules.
  const plain = objects.filter(
    (each): each is SetStatement => each.kind === kind && each.block.rules.length === 0,
  );
  if (plain.some((each) => each.block.id === usual)) return usual;
  // Other tools name their sets differently. Reuse a set that already has one of the options, to avoid duplicates.
  const named = new Set(block.pairs.map(({ name }) => name));
  const other =
    plain.find((each) => each.block.pairs.some(({ name }) => named.has(name))) ??
    plain.find((each) => each.block.id?.startsWith(`${usual}-`));
  return other?.block.id ?? free();
}
