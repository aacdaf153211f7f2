import { execFileSync, spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkServerIdentity, connect, type PeerCertificate } from 'node:tls';
import type { DashboardAuthority } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { makeCertificate, type ServerCertificate } from '@holdfast/transport/certificate';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { nodeCertificate } from '../../src/server/node-certificate.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-certificate-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** Returns the certificate path of a node. Each node has its own state directory. */
function fileOf(member: string): string {
  const own = join(directory, encodeURIComponent(member));
  mkdirSync(own, { recursive: true });
  return join(own, 'dashboard.pem');
}

/** Fakes a cluster that keeps the first proposed CA. `certificateOf` returns the certificate of a node's dashboard. */
function cluster(problem?: HoldfastError, stored?: DashboardAuthority) {
  let known = stored;
  const client = {
    dashboardAuthority: async (proposed: DashboardAuthority) => {
      if (problem) throw problem;
      known ??= proposed;
      return known;
    },
  };
  const certificateOf = (
    name: string,
    others: readonly string[] = [],
    { file = name, present }: { readonly file?: string; readonly present?: ServerCertificate } = {},
  ) =>
    nodeCertificate(client, fileOf(file), {
      name,
      present,
      others: async () => others,
    });
  const end = () => {
    known = undefined;
  };
  return { certificateOf, authority: () => known!, end };
}

/** Returns true if a TLS client that trusts only `ca` accepts the certificate `served` for `host`. */
async function trusts(ca: string, served: ServerCertificate, host: string): Promise<boolean> {
  const server = createServer(served).listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  const { port } = server.address() as AddressInfo;
  try {
    return await new Promise((resolve) => {
      const isHost = (_: string, certificate: PeerCertificate) => checkServerIdentity(host, certificate);
      const socket = connect({ port, host: '127.0.0.1', ca, checkServerIdentity: isHost });
      socket.once('secureConnect', () => resolve(true)).once('error', () => resolve(false));
      socket.once('secureConnect', () => socket.destroy());
    });
  } finally {
    server.close();
  }
}

it('the certificate is signed by the single cluster CA, so a browser needs to trust nothing else', async () => {
  const { certificateOf, authority } = cluster();
  const names = ['n1.example.com', 'n2.example.com', 'fe80::1:2', '127.0.0.1'];
  for (const name of names) {
    const served = await certificateOf(name, names);
    const certificate = new X509Certificate(served.cert);
    expect(certificate.verify(new X509Certificate(authority().certificate).publicKey)).toBe(true);
    expect([name, await trusts(authority().certificate, served, name)]).toEqual([name, true]);
    expect(await certificateOf(name)).toEqual(served);
  }
  expect(statSync(fileOf('n1.example.com')).mode & 0o777).toBe(0o600);
  expect(readFileSync(join(fileOf('n1.example.com'), '../dashboard-authority.pem'), 'utf8')).toBe(
    authority().certificate,
  );
});

/** Returns true if `openssl verify -x509_strict` accepts `cert` for a TLS server when it trusts only `ca`. */
function verifiesStrictly(ca: string, cert: string): boolean {
  const file = join(directory, 'trusted.pem');
  writeFileSync(file, ca);
  const purpose = ca === cert && new X509Certificate(ca).ca ? [] : ['-purpose', 'sslserver'];
  const args = ['verify', '-x509_strict', ...purpose, '-CAfile', file];
  return spawnSync('openssl', args, { input: cert }).status === 0;
}

/** Creates a certificate without key identifiers, as version 0.9.0 did. */
function olderCertificate(subject: string, extensions: readonly string[], issuer?: DashboardAuthority) {
  const pathOf = (name: string) => join(directory, name);
  writeFileSync(pathOf('issuer.pem'), issuer ? issuer.certificate + issuer.key : '');
  const all = [...extensions, 'subjectKeyIdentifier=none', 'authorityKeyIdentifier=none'];
  const args = [
    ...['req', '-config', '/dev/null', '-x509', '-days', '400', '-subj', `/CN=${subject}`],
    ...['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', pathOf('older.key')],
    ...(issuer ? ['-CA', pathOf('issuer.pem'), '-CAkey', pathOf('issuer.pem')] : []),
    ...all.flatMap((extension) => ['-addext', extension]),
  ];
  const cert = execFileSync('openssl', args, { encoding: 'utf8', stdio: 'pipe' });
  return { cert, key: readFileSync(pathOf('older.key'), 'utf8') };
}

it.each([
  [['10.0.0.1'], ['10.0.0.2', '127.0.0.1', '2001:db8::1', 'bank.example']],
  [['2001:db8::1'], ['2001:db8::2', '10.0.0.1']],
  [['n1.corp.example.com'], ['login.corp.example.com', 'a.n1.corp.example.com', '10.0.0.1', '::1']],
  [['dev'], ['bank.dev']],
  [
    ['n1.example.com', 'example.com'],
    ['www.example.com', 'example.com'],
  ],
])('a CA for %j cannot be used to impersonate %j', async (hosts, strangers) => {
  const { certificateOf, authority } = cluster();
  const [own = '', ...others] = hosts;
  await certificateOf(own, others);
  const { certificate, key } = authority();
  const issuer = { cert: certificate, key };
  const days = { notBeforeMs: Date.now() - 1000, notAfterMs: Date.now() + 86_400_000 };
  const passes = (host: string) =>
    trusts(certificate, makeCertificate({ names: [host], issuer, ...days }), host);
  expect(await passes(own)).toBe(true);
  for (const host of strangers) {
    expect([host, await passes(host)]).toEqual([host, false]);
    // A node outside the name constraints gets a self-signed certificate.
    const other = new X509Certificate((await certificateOf(host)).cert);
    expect(other.verify(other.publicKey)).toBe(true);
  }
});

it('the CA, node and self-signed certificates pass strict verification', async () => {
  const { certificateOf, authority } = cluster();
  const hosts = ['n1.example.com', 'n2', '10.0.0.1', '2001:db8::1'];
  for (const host of hosts) {
    const { cert } = await certificateOf(host, hosts);
    expect([host, verifiesStrictly(authority().certificate, cert)]).toEqual([host, true]);
  }
  const { certificate } = authority();
  expect(verifiesStrictly(certificate, certificate)).toBe(true);
  const { cert: selfSigned } = await certificateOf('10.0.0.2');
  expect(verifiesStrictly(selfSigned, selfSigned)).toBe(true);
  expect(verifiesStrictly(certificate, selfSigned)).toBe(false);
});

it('a CA of version 0.9.0 still signs for the networks and domains of its hosts', async () => {
  const { cert: certificate, key } = olderCertificate('Holdfast 404b93', [
    'basicConstraints=critical,CA:TRUE,pathlen:0',
    'keyUsage=critical,keyCertSign',
    'nameConstraints=critical,permitted;IP:10.0.0.0/255.255.255.0,permitted;DNS:corp.example.com',
  ]);
  const names = ['10.0.0.1', 'n1.corp.example.com'];
  const { certificateOf } = cluster(undefined, { certificate, key, names, signsUntilMs: 1e15 });
  for (const host of [...names, '10.0.0.2', 'n2.corp.example.com']) {
    const served = await certificateOf(host);
    expect([host, await trusts(certificate, served, host)]).toEqual([host, true]);
    expect(await certificateOf(host)).toEqual(served);
  }
  const other = new X509Certificate((await certificateOf('10.0.1.1')).cert);
  expect(other.verify(other.publicKey)).toBe(true);
});

it('the certificate is temporary without a leader, and a saved one from before the CA is kept', async () => {
  const leaderless = cluster(new HoldfastError('NO_LEADER'));
  const first = await leaderless.certificateOf('10.0.0.1');
  expect((await leaderless.certificateOf('10.0.0.1')).cert).not.toBe(first.cert);
  writeFileSync(fileOf('10.0.0.1'), first.key + first.cert);
  // The self-signed certificate is kept, because a user may have made a browser trust it.
  expect(await cluster().certificateOf('10.0.0.1')).toEqual(first);
});

it('the certificate is reissued when the CA is replaced, also for hosts that the old CA did not cover', async () => {
  const { certificateOf, authority, end } = cluster();
  const near = await certificateOf('10.0.0.1');
  const far = await certificateOf('192.168.1.1', []);
  const before = authority().certificate;
  expect([await trusts(before, near, '10.0.0.1'), await trusts(before, far, '192.168.1.1')]).toEqual([
    true,
    false,
  ]);
  end();
  for (const name of ['10.0.0.1', '192.168.1.1']) {
    const served = await certificateOf(name, ['10.0.0.1', '192.168.1.1']);
    expect(await trusts(authority().certificate, served, name)).toBe(true);
    expect(await trusts(before, served, name)).toBe(false);
  }
});

it('the current certificate is kept while the cluster is unavailable', async () => {
  const { certificateOf } = cluster();
  const signed = await certificateOf('10.0.0.1');
  const leaderless = cluster(new HoldfastError('NO_LEADER'));
  expect(await leaderless.certificateOf('10.0.0.1')).toEqual(signed);
  const present = await leaderless.certificateOf('10.0.0.2');
  expect(await leaderless.certificateOf('10.0.0.2', [], { present })).toBe(present);
  const next = await cluster().certificateOf('10.0.0.2', [], { present });
  expect(next.cert).not.toBe(present.cert);
});

it('the certificate is regenerated for a different name or a damaged file', async () => {
  const { certificateOf } = cluster();
  const before = await certificateOf('n1.example.com', [], { file: 'page' });
  const after = await certificateOf('n2.example.com', [], { file: 'page' });
  expect(after.cert).not.toBe(before.cert);
  writeFileSync(fileOf('page'), 'nonsense');
  const { cert } = await certificateOf('n2.example.com', [], { file: 'page' });
  expect(new X509Certificate(cert).checkHost('n2.example.com')).toBe('n2.example.com');
});
