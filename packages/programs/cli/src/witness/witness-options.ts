import type { StoreTrialRequest } from '@holdfast/client';
import { type ConfigurationDraft, findInBlocks, setInBlocks } from '@holdfast/formats';
import type { Configuration } from '@holdfast/model';

/** The cluster options that configure the object store of the witness object, by field. */
const OPTIONS = {
  store: 'witness-object',
  keyId: 'witness-object-key-id',
  secret: 'witness-object-secret',
} as const;
const NAMES = Object.entries(OPTIONS) as [keyof StoreTrialRequest, string][];

/** Returns the object store that the configuration names, or undefined if there is none. */
export function configuredObjectStore({ options }: Configuration): StoreTrialRequest | undefined {
  const found = Object.fromEntries(NAMES.map(([part, name]) => [part, findInBlocks(options, name)]));
  const { store, keyId, secret } = found as Partial<StoreTrialRequest>;
  if (!store) return undefined;
  return { store, ...(keyId ? { keyId } : {}), ...(secret ? { secret } : {}) };
}

/** Replaces all object store options, including the access key. Removes them if `store` is undefined. */
export function setObjectStore(draft: ConfigurationDraft, store: StoreTrialRequest | undefined): void {
  for (const statement of draft.objects()) {
    if (statement.kind !== 'options') continue;
    let blocks: readonly (typeof statement.block)[] = [statement.block];
    for (const [, name] of NAMES) blocks = setInBlocks(blocks, name, null);
    const [block] = blocks;
    if (block === undefined) draft.delete([statement.block.id ?? '']);
    else if (block.pairs.length < statement.block.pairs.length) draft.replace({ ...statement, block });
  }
  if (store === undefined) return;
  const pairs = NAMES.flatMap(([part, name]) =>
    store[part] === undefined ? [] : [{ name, value: store[part] }],
  );
  draft.put({
    statement: { kind: 'options', block: { rules: [], pairs } },
    position: { line: 1, column: 1 },
  });
}
