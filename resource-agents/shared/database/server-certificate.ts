import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import type { Identity } from '@holdfast/agent-sdk';
import { makeCertificate } from '@holdfast/transport/certificate';
import { readIfPresent } from '../processes/run-files.ts';
import { type Peers, writeServerFile } from './peers.ts';

/** The files in the data directory with the server's key and certificate, and with the other servers' certificates. */
export const SERVER_PEM = 'holdfast-server.pem';
export const PEERS_PEM = 'holdfast-peers.pem';

/**
 * No clock can be outside this period, so the certificate needs no renewal. Trust in it ends when its node withdraws
 * it. The end is that of RFC 5280, section 4.1.2.5, and MongoDB takes a start of 0 for an error.
 */
const ALWAYS = { notBeforeMs: 1000, notAfterMs: Date.UTC(9999, 11, 31, 23, 59, 59) };

/**
 * Gives the data directory a certificate for `host`, unless it has a usable one. Call this only while no server uses
 * the file, because a copy of another node's data has that node's certificate.
 */
export function ensureCertificate(directory: string, host: string, user: Identity = {}): void {
  const { uid = statSync(directory).uid } = user;
  const present = keyOwner(directory)?.uid === uid && readCertificate(directory);
  if (present && (isIP(host) ? present.checkIP(host) : present.checkHost(host))) return;
  const { key, cert } = makeCertificate({ names: [host], isPinned: true, ...ALWAYS });
  writeServerFile(directory, SERVER_PEM, key + cert, user);
}

/** Replaces the CA file unless it has this text. The server's user need not own the data directory. */
export function writeTrusted(directory: string, text: string): void {
  if (readIfPresent(join(directory, PEERS_PEM)) !== text.trim())
    writeServerFile(directory, PEERS_PEM, text, keyOwner(directory));
}

/** Returns the certificate in the data directory as a `Peer` has it. */
export function ownCertificate(directory: string): string | undefined {
  return readCertificate(directory)?.raw.toString('base64');
}

/** Returns the certificates of the peers as a CA file. */
export function trustedCertificates(peers: Peers): string {
  const pems = [...peers.values()].flatMap(({ certificate }) =>
    certificate ? new X509Certificate(Buffer.from(certificate, 'base64')).toString() : [],
  );
  return [...new Set(pems)].sort().join('');
}

function keyOwner(directory: string): Identity | undefined {
  return statSync(join(directory, SERVER_PEM), { throwIfNoEntry: false });
}

/** A file that is missing, damaged or readable by others counts as none, and is replaced at the next start. */
function readCertificate(directory: string): X509Certificate | undefined {
  const path = join(directory, SERVER_PEM);
  try {
    if ((statSync(path).mode & 0o777) !== 0o600) return undefined;
    const pem = readFileSync(path);
    const certificate = new X509Certificate(pem);
    return certificate.checkPrivateKey(createPrivateKey(pem)) ? certificate : undefined;
  } catch {
    return undefined;
  }
}
