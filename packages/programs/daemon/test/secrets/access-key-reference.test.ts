import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { withResolvedKey } from '../../src/secrets/resolve-access-key.ts';
import { ObjectStore } from '../../src/witness/object-store.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-key-'));
const file = join(directory, 'key');
const settings = { keyId: 'AKID', secret: `secret:file:${file}` };

afterAll(() => rmSync(directory, { recursive: true }));

test('the secret of an access key is read from its file, without which no request is made', async () => {
  const object = { store: 'not an address', name: 'try' };
  expect(await new ObjectStore('n1').ask({ action: 'try', object, settings })).toEqual({
    problem: `the secret for witness-object-secret is unavailable on n1: ${file} does not exist`,
  });
  writeFileSync(file, 'tulip\n');
  expect(await withResolvedKey(settings, 'n1')).toEqual({ keyId: 'AKID', secret: 'tulip' });
});
