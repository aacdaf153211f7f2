import { createCipheriv, createDecipheriv, createSecretKey, hkdfSync, type KeyObject } from 'node:crypto';
import type { ICryptoInterface } from '@libp2p/noise';
import { defaultCrypto } from '@libp2p/noise/crypto';

const CIPHER = 'chacha20-poly1305';
const TAG_BYTES = 16;
const WITH_TAG = { authTagLength: TAG_BYTES } as const;
/** Below this size, which heartbeats do not reach, Noise's bundled cipher is faster than setting up one of OpenSSL. */
const OPENSSL_FROM_BYTES = 1200;

/** Cache of key objects, which a connection uses for every message. Entries are freed with the connection. */
const keys = new WeakMap<Uint8Array, KeyObject>();

/**
 * Noise's default algorithms, but with cached key objects. Given raw key bytes, Node's check for a key object creates
 * an error with a stack trace on every call, which costs four times as much as the encryption.
 *
 * A handshake derives its keys in OpenSSL, because a starting daemon would interpret the JavaScript for that.
 */
export const noiseCrypto: ICryptoInterface = {
  ...defaultCrypto,
  getHKDF: (ck, ikm) => {
    const bytes = new Uint8Array(hkdfSync('sha256', createSecretKey(ikm), ck, '', 96));
    return [bytes.subarray(0, 32), bytes.subarray(32, 64), bytes.subarray(64)];
  },
  chaCha20Poly1305Encrypt: (plaintext, nonce, ad, k) => {
    if (plaintext.byteLength < OPENSSL_FROM_BYTES)
      return defaultCrypto.chaCha20Poly1305Encrypt(plaintext, nonce, ad, k);
    const cipher = createCipheriv(CIPHER, keyObject(k), nonce, WITH_TAG);
    if (ad.length > 0) cipher.setAAD(ad, { plaintextLength: plaintext.byteLength });
    const text = cipher.update(plaintext.subarray());
    cipher.final();
    return Buffer.concat([text, cipher.getAuthTag()], text.length + TAG_BYTES);
  },
  chaCha20Poly1305Decrypt: (ciphertext, nonce, ad, k, dst) => {
    if (ciphertext.byteLength < OPENSSL_FROM_BYTES)
      return defaultCrypto.chaCha20Poly1305Decrypt(ciphertext, nonce, ad, k, dst);
    const bytes = ciphertext.subarray();
    const length = bytes.length - TAG_BYTES;
    const decipher = createDecipheriv(CIPHER, keyObject(k), nonce, WITH_TAG);
    if (ad.length > 0) decipher.setAAD(ad, { plaintextLength: length });
    decipher.setAuthTag(bytes.subarray(length));
    const text = decipher.update(bytes.subarray(0, length));
    // This throws if the authentication tag does not match, before any plaintext is used.
    decipher.final();
    return text;
  },
};

function keyObject(bytes: Uint8Array): KeyObject {
  let key = keys.get(bytes);
  if (key === undefined) {
    key = createSecretKey(bytes);
    keys.set(bytes, key);
  }
  return key;
}
