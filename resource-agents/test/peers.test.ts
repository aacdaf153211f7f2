import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AgentContext } from '@holdfast/agent-sdk';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { admittedAddresses, type Peers, rememberedPeers, rememberPeers } from '../shared/database/peers.ts';
import {
  ensureCertificate,
  ownCertificate,
  PEERS_PEM,
  SERVER_PEM,
  trustedCertificates,
  writeTrusted,
} from '../shared/database/server-certificate.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-peers-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

describe("a server's certificate", () => {
  const trust = () => {
    const peers = new Map([['n1', { sources: [], certificate: ownCertificate(directory) }]]);
    writeFileSync(join(directory, 'trusted.pem'), trustedCertificates(peers));
  };
  const verify = (address: string, year = 2030) => {
    const options = [
      '-purpose',
      'sslserver',
      '-verify_ip',
      address,
      '-attime',
      String(Date.UTC(year, 0) / 1000),
    ];
    const command = ['verify', ...options, '-CAfile', 'trusted.pem', SERVER_PEM];
    return execFileSync('openssl', command, { cwd: directory, encoding: 'utf8', stdio: 'pipe' });
  };

  test.each([1971, 2030, 2060, 3000])('is valid by a clock that shows %i', (year) => {
    ensureCertificate(directory, '192.0.2.1');
    trust();
    expect(verify('192.0.2.1', year)).toContain('OK');
  });

  test('is kept until the host is renumbered, and the former one vouches for no other', () => {
    ensureCertificate(directory, '192.0.2.1');
    trust();
    ensureCertificate(directory, '192.0.2.1');
    expect(verify('192.0.2.1')).toContain('OK');
    ensureCertificate(directory, '2001:db8::1');
    expect(() => verify('2001:db8::1')).toThrow(/verification failed/);
    trust();
    expect(verify('2001:db8::1')).toContain('OK');
  });

  test.runIf(process.getuid?.() === 0)("belongs to the server's user in a directory of root", () => {
    ensureCertificate(directory, 'n1');
    ensureCertificate(directory, 'n1', { uid: 65_534, gid: 65_534 });
    writeTrusted(directory, 'text');
    expect([SERVER_PEM, PEERS_PEM].map((name) => statSync(join(directory, name)).uid)).toEqual([
      65_534, 65_534,
    ]);
  });

  test.each([
    ['is cut short', (path: string) => writeFileSync(path, '-----BEGIN')],
    ['others can read', (path: string) => chmodSync(path, 0o640)],
  ])('is replaced if its file %s', (_, damage) => {
    ensureCertificate(directory, 'n1');
    damage(join(directory, SERVER_PEM));
    ensureCertificate(directory, 'n1');
    expect(ownCertificate(directory)).toBeDefined();
    expect(statSync(join(directory, SERVER_PEM)).mode & 0o777).toBe(0o600);
  });
});

describe('the admitted addresses', () => {
  const peers = (sources: Record<string, string>): Peers =>
    new Map(Object.entries(sources).map(([node, address]) => [node, { sources: [address] }]));
  async function admitted(online: Peers, members: string[], reporting: string[] = []) {
    const listed = members.map((node, at) => `${at + 1} ${node} member\n`).join('');
    const context = { runChecked: async () => listed } as unknown as AgentContext;
    await rememberPeers(context, directory, online, reporting);
    return admittedAddresses(rememberedPeers(directory));
  }

  test('keep a node that is down, follow a renumbered one, and lose a removed one', async () => {
    await admitted(peers({ n1: '192.0.2.1', n2: '192.0.2.2' }), ['n1', 'n2']);
    expect(await admitted(peers({ n1: '192.0.2.9' }), ['n1', 'n2'])).toEqual(['192.0.2.2', '192.0.2.9']);
    expect(await admitted(peers({ n1: '192.0.2.9' }), ['n1'])).toEqual(['192.0.2.9']);
  });

  test('are unknown only while an instance has published none', async () => {
    expect(await admitted(peers({ n1: '192.0.2.1' }), ['n1', 'n2'], ['n2'])).toBeUndefined();
    expect(await admitted(peers({ n1: '192.0.2.1' }), ['n1', 'n2'])).toEqual(['192.0.2.1']);
  });
});
