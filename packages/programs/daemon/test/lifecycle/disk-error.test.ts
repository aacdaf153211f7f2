import { writeFileSync } from 'node:fs';
import { HoldfastError } from '@holdfast/model';
import { expect, test } from 'vitest';
import { asDiskError } from '../../src/lifecycle/disk-error.ts';

function errorOf(path: string): unknown {
  try {
    writeFileSync(path, 'x');
  } catch (error) {
    return asDiskError(error);
  }
  return undefined;
}

test('a full disk is reported as STORE_WRITE_FAILED, and other errors are passed through', () => {
  expect(errorOf('/dev/full')).toMatchObject({ code: 'STORE_WRITE_FAILED', exitCode: 69 });
  expect(errorOf('/nowhere/file')).toMatchObject({ code: 'ENOENT' });
  const known = new HoldfastError('NO_QUORUM');
  expect(asDiskError(known)).toBe(known);
});
