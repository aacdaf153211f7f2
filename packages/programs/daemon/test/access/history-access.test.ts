import {
  EMPTY_REVISIONED_CONFIGURATION,
  type HoldfastError,
  type RevisionedConfiguration,
} from '@holdfast/model';
import { expect, test } from 'vitest';
import { AccessControl } from '../../src/access/access-control.ts';
import type { AccessThread } from '../../src/access/access-thread.ts';

const NAMES: Readonly<Record<number, string>> = { 4001: 'alice', 4002: 'hacluster' };

/** Returns the error code that a user gets when reading the history, or undefined if it is allowed. */
async function refusal(
  uid: number | null,
  configuration: RevisionedConfiguration | undefined,
): Promise<string | undefined> {
  const access = new AccessControl({
    configuration: () => configuration,
    users: { nameOf: async (id) => NAMES[id] ?? 'somebody', groupsOf: async () => [] },
    thread: {} as AccessThread,
    privateNames: async () => [],
  });
  try {
    await access.admit('POST /v1/history', uid === null ? null : { pid: 1, uid });
    return undefined;
  } catch (error) {
    return (error as HoldfastError).code;
  }
}

test('until a node has the ACLs, only root and hacluster can read its history', async () => {
  for (const unknown of [undefined, EMPTY_REVISIONED_CONFIGURATION]) {
    expect(await refusal(4001, unknown)).toBe('NO_LEADER');
    expect(await refusal(null, unknown)).toBe('NO_LEADER');
    expect(await refusal(4002, unknown)).toBeUndefined();
    expect(await refusal(0, unknown)).toBeUndefined();
  }
  expect(await refusal(4001, { ...EMPTY_REVISIONED_CONFIGURATION, counter: 1 })).toBeUndefined();
});
