import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StatusWarning } from '@holdfast/protocol';
import { makeCertificate } from '@holdfast/transport/certificate';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { CertificateWatcher } from '../../src/dashboard/certificate-watcher.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-certificate-'));
afterAll(() => rmSync(directory, { recursive: true }));

function warningAbout(pem: string): Promise<StatusWarning | undefined> {
  const path = join(directory, 'certificate.pem');
  writeFileSync(path, pem);
  return new Promise((resolve) => {
    const watcher = new CertificateWatcher('n1', path, resolve);
    onTestFinished(() => watcher.stop());
    watcher.start();
  });
}

test.each([
  [-300, 15, undefined],
  [-300, 13, 'expires'],
  [-300, -1, 'expired'],
  [-4, 2, undefined],
  [-5, 1, 'expires'],
])('a certificate that is valid from day %d to day %d: %s', async (from, to, word) => {
  const day = (offset: number) => Date.now() + offset * 86_400_000;
  const { cert } = makeCertificate({ names: ['n1'], notBeforeMs: day(from), notAfterMs: day(to) });
  expect((await warningAbout(cert))?.text).toEqual(word && expect.stringContaining(`n1 ${word} on `));
});

test('an unreadable certificate does not count as valid', async () => {
  expect((await warningAbout('damaged'))?.text).toContain('cannot be read');
});
