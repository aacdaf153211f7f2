import { X509Certificate } from 'node:crypto';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { connect } from 'node:tls';
import { makeCertificate } from '@holdfast/transport/certificate';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ServedCertificate, TLS } from '../../src/server/served-certificate.ts';

const made = (name: string) =>
  makeCertificate({ names: [name], notBeforeMs: Date.now() - 1000, notAfterMs: Date.now() + 86_400_000 });
const [old, next] = [made('old'), made('next')];
let files = old;
const complaints: string[] = [];
const served = new ServedCertificate({
  read: async () => files,
  onError: (problem) => complaints.push(problem),
});
let server: ReturnType<typeof createServer>;

beforeAll(async () => {
  server = createServer({ ...(await served.first()), ...TLS }).listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
});
afterAll(() => server.close());

/** Returns the host name in the certificate that a new connection receives. */
function servedHost(): Promise<string | undefined> {
  const { port } = server.address() as AddressInfo;
  return new Promise((resolve, reject) => {
    const socket = connect({ port, host: '127.0.0.1', rejectUnauthorized: false }, () => {
      const certificate = socket.getPeerX509Certificate();
      resolve(certificate && new X509Certificate(certificate.raw).subjectAltName);
      socket.destroy();
    });
    socket.once('error', reject);
  });
}

it('a replaced certificate is served without a restart, and a mismatched key is reported once', async () => {
  files = { cert: next.cert, key: old.key };
  await served.renew(server);
  await served.renew(server);
  expect(complaints).toEqual([expect.stringMatching(/mismatch/)]);
  expect(await servedHost()).toBe('DNS:old');
  files = next;
  await served.renew(server);
  expect(await servedHost()).toBe('DNS:next');
});
