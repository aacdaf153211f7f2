import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { createIdentity, identityFromText, identityToText, loadIdentity } from '../src/index.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-identity-'));
afterAll(() => rmSync(directory, { recursive: true }));

describe('an identity', () => {
  test('is stored with owner-only permissions and is read back unchanged', async () => {
    const path = join(directory, 'identity');
    const made = await createIdentity(path);
    expect(made.peerId).toMatch(/^12D3KooW/);
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect((await loadIdentity(path)).peerId).toBe(made.peerId);
    chmodSync(path, 0o644);
    expect((await loadIdentity(path)).peerId).toBe(made.peerId);
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(identityFromText(identityToText(made)).peerId).toBe(made.peerId);
    expect(readdirSync(directory)).toEqual(['identity']);
  });

  test('is never overwritten, and a corrupt file is an error', async () => {
    const path = join(directory, 'other');
    await createIdentity(path);
    await expect(createIdentity(path)).rejects.toMatchObject({ code: 'EEXIST' });
    writeFileSync(path, 'not a key');
    await expect(loadIdentity(path)).rejects.toThrow();
  });

  test('fails to load or yields another peer id if one bit of its file is flipped', async () => {
    const path = join(directory, 'flipped');
    const { peerId } = await createIdentity(path);
    const bytes = Buffer.from(readFileSync(path, 'utf8').trim(), 'base64url');
    for (let at = 0; at < bytes.length; at++) {
      const flipped = Buffer.from(bytes);
      flipped[at]! ^= 4;
      writeFileSync(path, flipped.toString('base64url'));
      const read = await loadIdentity(path).then(
        (identity) => identity.peerId,
        () => 'an error',
      );
      expect(read, `byte ${at}`).not.toBe(peerId);
    }
  });
});
