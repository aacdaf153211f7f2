import { type ConfigurationDraft, setInBlocks } from '@holdfast/formats';

/** Replaces cluster options in every set that has them. An undefined value removes the option. */
export function setOptions(
  draft: ConfigurationDraft,
  values: Readonly<Record<string, string | undefined>>,
): void {
  for (const statement of draft.objects()) {
    if (statement.kind !== 'options') continue;
    let blocks: readonly (typeof statement.block)[] = [statement.block];
    for (const name of Object.keys(values)) blocks = setInBlocks(blocks, name, null);
    const [block] = blocks;
    if (block === undefined) draft.delete([statement.block.id ?? '']);
    else if (block.pairs.length < statement.block.pairs.length) draft.replace({ ...statement, block });
  }
  const pairs = Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : { name, value },
  );
  if (pairs.length === 0) return;
  draft.put({
    statement: { kind: 'options', block: { rules: [], pairs } },
    position: { line: 1, column: 1 },
  });
}
