import type { StoreTrialRequest } from '@holdfast/client';
import { type ConfigurationDraft, findInBlocks } from '@holdfast/formats';
import type { Configuration } from '@holdfast/model';
import { setOptions } from '../command/set-options.ts';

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
  setOptions(draft, Object.fromEntries(NAMES.map(([part, name]) => [name, store?.[part]])));
}
