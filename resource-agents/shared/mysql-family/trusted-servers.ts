import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Peers } from '../database/peers.ts';
import { PEERS_PEM, trustedCertificates, writeTrusted } from '../database/server-certificate.ts';
import { readIfPresent, writeRunFile } from '../processes/run-files.ts';
import { type Context, type Protection, runFile } from './flavor.ts';

/** Keeps what the servers have published, for the processes that outlive the action. */
export function noteServers(context: Context, addresses: ReadonlyMap<string, string>, peers: Peers): void {
  const kinds = Object.fromEntries([...addresses].map(([node, address]) => [address, peers.get(node)?.tls]));
  const files = { '.peers.pem': trustedCertificates(peers), '.peers': JSON.stringify(kinds) };
  for (const [suffix, text] of Object.entries(files))
    if (readIfPresent(runFile(context, suffix)) !== text.trim()) writeRunFile(runFile(context, suffix), text);
}

/** Returns the protection of the agent's own connections to the server at an address. */
export function clientProtection(context: Context, address: string): Protection {
  return protection(context, address, runFile(context, '.peers.pem'));
}

/** Returns the protection of the local server's connections, and brings its CA file up to date. */
export function serverProtection(context: Context, address: string): Protection {
  const { datadir } = context.parameters;
  // AppArmor and SELinux let the server read little else than its data directory.
  const path = join(datadir, PEERS_PEM);
  const result = protection(context, address, path);
  if (result.ca === path) writeTrusted(datadir, readFileSync(runFile(context, '.peers.pem'), 'utf8'));
  return result;
}

function protection(context: Context, address: string, pinned: string): Protection {
  const { tls_ca: ca } = context.parameters;
  if (ca) return { isEncrypted: true, ca };
  const tls = JSON.parse(readIfPresent(runFile(context, '.peers')) ?? '{}')[address];
  return { isEncrypted: tls !== undefined, ca: tls === 'verified' ? pinned : '' };
}
