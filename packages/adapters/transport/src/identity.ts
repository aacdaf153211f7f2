import { createPrivateKey, createPublicKey } from 'node:crypto';
import { chmod, link, open, readFile, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { generateKeyPair, privateKeyFromProtobuf, privateKeyToProtobuf } from '@libp2p/crypto/keys';
import type { PrivateKey } from '@libp2p/interface';
import { peerIdFromPrivateKey, peerIdFromString } from '@libp2p/peer-id';

const SEED_BYTES = 32;
/** The DER encoding of an Ed25519 private key, up to its seed (RFC 8410, section 7). */
const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');

/** A node's identity: an Ed25519 key and the PeerId derived from it. */
export interface Identity {
  /** The PeerId as a base58btc string. */
  readonly peerId: string;
  readonly privateKey: PrivateKey;
}

/** Generates a new identity without storing it. */
export async function generateIdentity(): Promise<Identity> {
  return identityOf(await generateKeyPair('Ed25519'));
}

/** Encodes the private key for a join token. Anyone who has the result can impersonate that peer. */
export function identityToText(identity: Identity): string {
  return Buffer.from(privateKeyToProtobuf(identity.privateKey)).toString('base64url');
}

/** Decodes an identity. @throws Error if the string is not a valid key */
export function identityFromText(text: string): Identity {
  return identityOf(privateKeyFromProtobuf(Buffer.from(text.trim(), 'base64url')));
}

/** Generates an identity and stores it atomically with mode 0600. @throws Error EEXIST if the file exists */
export async function createIdentity(path: string): Promise<Identity> {
  const identity = await generateIdentity();
  const temporaryPath = `${path}.${process.pid}`;
  const file = await open(temporaryPath, 'w', 0o600);
  try {
    await file.writeFile(`${identityToText(identity)}\n`);
    await file.sync();
  } finally {
    await file.close();
  }
  try {
    await link(temporaryPath, path);
  } finally {
    await rm(temporaryPath, { force: true });
  }
  await syncDirectory(dirname(path));
  return identity;
}

/** Reads an identity file and resets its mode to 0600. @throws Error ENOENT, or if the key is invalid */
export async function loadIdentity(path: string): Promise<Identity> {
  const text = await readFile(path, 'utf8');
  // A read-only disk refuses even a change that changes nothing.
  if (((await stat(path)).mode & 0o777) !== 0o600) await chmod(path, 0o600);
  const identity = identityFromText(text);
  // Derive the public key again: the file also stores it, so a valid PeerId does not prove the private key intact.
  const derived = publicKeyOf(identity.privateKey.raw.subarray(0, SEED_BYTES));
  const isIntact =
    derived.equals(identity.privateKey.publicKey.raw) && identityToText(identity) === text.trim();
  if (!isIntact) throw new Error('the key is corrupt');
  return identity;
}

/** Returns the canonical form of a PeerId, for comparison. @throws Error if it is not a PeerId */
export function normalPeerId(text: string): string {
  return peerIdFromString(text).toString();
}

/** Derives an Ed25519 public key with OpenSSL. libp2p's own code first builds a table, which takes 40 ms. */
function publicKeyOf(seed: Uint8Array): Buffer {
  const privateKey = createPrivateKey({
    key: Buffer.concat([PKCS8_PREFIX, seed]),
    format: 'der',
    type: 'pkcs8',
  });
  return Buffer.from(createPublicKey(privateKey).export({ format: 'jwk' }).x ?? '', 'base64url');
}

function identityOf(privateKey: PrivateKey): Identity {
  if (privateKey.type !== 'Ed25519')
    throw new Error(`an identity must be an Ed25519 key, not ${privateKey.type}`);
  return { peerId: peerIdFromPrivateKey(privateKey).toString(), privateKey };
}

/** Syncs a directory, so that a power failure cannot lose the key file and with it the node's membership. */
async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path, 'r');
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}
