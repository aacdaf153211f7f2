import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findInBlocks } from '@holdfast/formats';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ClusterTiebreaker } from '../../src/commands/cluster/tiebreaker.ts';
import { Configure } from '../../src/commands/configure/index.ts';
import { parseAccessKey } from '../../src/witness/read-access-key.ts';
import { FakeControlServer } from '../fake-control-server.ts';
import { runAt } from '../run-command.ts';

const STORE = 'https://store.example/shop/ha?region=here';
let server: FakeControlServer;
let directory = '';
let file = '';

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-witness-'));
  file = join(directory, 'key');
  writeFileSync(file, 'ID\nSE"CRET\n');
  server = new FakeControlServer();
  await server.listen();
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await server.close();
  rmSync(directory, { recursive: true, force: true });
});

const type = (...words: string[]) => runAt(server.socket, ClusterTiebreaker, words);
const option = (name: string) => findInBlocks(server.state.configuration.options, name);
const options = () => ['', '-key-id', '-secret'].map((end) => option(`witness-object${end}`));

test('an object store is tested from both nodes, then set, shown and removed without affecting other options', async () => {
  await runAt(server.socket, Configure, ['property', 'fencing-watchdog-timeout=5s']);
  const set = await type(STORE, '--key-file', file);
  expect(set).toMatchObject({ code: 0, err: '' });
  expect(set.out).toBe(
    'n1: can use the object store (7 ms)\nn2: can use the object store (7 ms)\n' +
      'configured the S3 tiebreaker\nThe S3 tiebreaker decides which node continues if n1, n2 lose contact.\n',
  );
  const key = { store: STORE, keyId: 'ID', secret: 'SE"CRET' };
  expect(server.requests).toEqual([{ path: '/v1/witness-store', body: key }]);
  expect(options()).toEqual(Object.values(key));
  const shown = await type();
  expect(shown.out).toContain(`${STORE}, access key ID\n`);
  expect(shown.out + set.out).not.toContain('CRET');
  // Changing only the URL keeps the access key.
  await type('https://store.example/other');
  expect(options()).toEqual(['https://store.example/other', key.keyId, key.secret]);
  expect((await type('--remove')).out).toContain('removed the S3 tiebreaker');
  expect(options()).toEqual([undefined, undefined, undefined]);
  expect(option('fencing-watchdog-timeout')).toBe('5s');
  expect((await type()).out).toContain('No S3 tiebreaker is configured.');
});

test('an object store that a node cannot use is rejected, and reported if it is already set', async () => {
  server.storeProblem = 'the server returned HTTP 403 SignatureDoesNotMatch';
  const refused = await type(STORE, '--key-file', file);
  expect(refused.code).toBe(69);
  expect(refused.err).toContain('n1: the server returned HTTP 403 SignatureDoesNotMatch');
  expect(options()).toEqual([undefined, undefined, undefined]);
  await runAt(server.socket, Configure, ['property', `witness-object=${STORE}`]);
  const shown = await type();
  expect(shown.code).toBe(1);
  expect(shown.out).toContain(
    'n2: CANNOT use the object store: the server returned HTTP 403 SignatureDoesNotMatch',
  );
  expect(shown.out).toContain('The S3 tiebreaker is unusable');
});

test('a dry run sets nothing', async () => {
  expect((await type(STORE, '--dry-run')).out).toContain('n2: can use the object store');
  expect(options()).toEqual([undefined, undefined, undefined]);
});

test.each([
  ['ID SECRET', 'ID', 'SECRET'],
  [' ID\n SECRET+/=\n', 'ID', 'SECRET+/='],
  ['[default]\naws_access_key_id = ID\naws_secret_access_key=SEC=RET\nregion = x\n', 'ID', 'SEC=RET'],
  ['\ufeff# the shop\r\nID\r\nSECRET\r\n', 'ID', 'SECRET'],
  ['ID\n#SECRET\n', 'ID', '#SECRET'],
  ['export AWS_ACCESS_KEY_ID="ID"\nexport AWS_SECRET_ACCESS_KEY=SECRET\n', 'ID', 'SECRET'],
  ['[shop]\naws_access_key_id=ID\naws_secret_access_key=SECRET\naws_session_token=\n', 'ID', 'SECRET'],
])('parses %j as an access key', (text, keyId, secret) =>
  expect(parseAccessKey(text)).toEqual({ keyId, secret }),
);

test.each(['', 'ID', 'ID SECRET more'])('rejects %j as an access key', (text) =>
  expect(parseAccessKey(text)).toBeUndefined(),
);

const PROFILES = [
  '\ufeff[temporary]',
  'aws_access_key_id = ID1',
  'aws_secret_access_key = SECRET1',
  'aws_session_token = TOKEN',
  '',
  '[ default ] ; the usual one',
  '# aws_access_key_id = OLD',
  '  aws_access_key_id=ID2  # rotated in May',
  'AWS_SECRET_ACCESS_KEY :\tSECRET2 ',
  '[profile shop]',
  'aws_secret_access_key = SECRET3',
  'aws_access_key_id = ID3',
  '[incomplete]',
  'aws_access_key_id = ID4',
].join('\r\n');

test('a credentials file is read by profile', () => {
  expect(parseAccessKey(PROFILES)).toEqual({ keyId: 'ID2', secret: 'SECRET2' });
  expect(parseAccessKey(PROFILES, 'incomplete')).toBeUndefined();
  expect(() => parseAccessKey(PROFILES, 'other')).toThrow('no access key in the profile "other"');
  expect(() => parseAccessKey(PROFILES.replace('default', 'usual'))).toThrow('set AWS_PROFILE to one of');
  expect(() => parseAccessKey('[default]\nregion=here')).toThrow('no access key in the profile "default"');
});

test('AWS_PROFILE selects the profile, and temporary credentials are refused', async () => {
  writeFileSync(file, PROFILES);
  vi.stubEnv('AWS_PROFILE', 'temporary');
  expect((await type(STORE, '--key-file', file)).err).toContain('temporary credentials');
  expect(server.requests).toEqual([]);
  expect(() => parseAccessKey(`ASIA${'A'.repeat(16)} SECRET`)).toThrow('temporary credentials');
  vi.stubEnv('AWS_PROFILE', 'shop');
  await type(STORE, '--key-file', file);
  expect(options()).toEqual([STORE, 'ID3', 'SECRET3']);
});
