import {
  createHash,
  createPrivateKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto';
import { isIP } from 'node:net';
import { addressBytes, hasKeyIdentifier } from '@holdfast/model';

/** A certificate and its private key, both in PEM format. */
export interface ServerCertificate {
  readonly cert: string;
  readonly key: string;
}

export interface CertificateOptions {
  /** Host names and IP addresses, primary first. A CA may sign only for these. */
  readonly names: readonly string[];
  /** The CA that signs the certificate. @default self-signed */
  readonly issuer?: ServerCertificate;
  /** If set, creates a CA certificate with this ASCII name. @default a server certificate */
  readonly authority?: string;
  /** Whether clients trust the self-signed certificate itself, as the only entry of their CA file for this host. */
  readonly isPinned?: boolean;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** ASN.1 tags in DER (X.690). */
const TAG = {
  flag: 0x01,
  integer: 0x02,
  bits: 0x03,
  octets: 0x04,
  oid: 0x06,
  text: 0x0c,
  time: 0x17,
  longTime: 0x18,
  sequence: 0x30,
  set: 0x31,
};
/** DER-encoded object identifiers (RFC 5280). */
const OID = {
  ecdsaWithSha256: '2a8648ce3d040302',
  commonName: '550403',
  subjectAltName: '551d11',
  extendedKeyUsage: '551d25',
  serverAuth: '2b06010505070301',
  basicConstraints: '551d13',
  keyUsage: '551d0f',
  nameConstraints: '551d1e',
  subjectKeyIdentifier: '551d0e',
  authorityKeyIdentifier: '551d23',
};
/** GeneralName tags. */
const ALT_NAME = { mail: 0x81, host: 0x82, uri: 0x86, address: 0x87 };
/** A name that cannot exist (RFC 6761). */
const NO_HOST = 'holdfast.invalid';
const TRUE = Buffer.of(TAG.flag, 1, 0xff);
/** Length of an uncompressed P-256 point, which ends the encoding of a public key. */
const POINT_BYTES = 65;
const KEY_IDENTIFIER_BYTES = 20;

/**
 * Creates an X.509 certificate (RFC 5280) for a TLS server or a CA. Node's crypto module can sign and parse
 * certificates but not create them, and the libraries that can would add twenty packages.
 */
export function makeCertificate(options: CertificateOptions): ServerCertificate {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const algorithm = der(TAG.sequence, oid(OID.ecdsaWithSha256));
  const body = certificateBody(options, publicKey, algorithm);
  const signer = options.issuer ? createPrivateKey(options.issuer.key) : privateKey;
  const signature = der(TAG.bits, Buffer.of(0), sign('sha256', body, signer));
  const text = der(TAG.sequence, body, algorithm, signature).toString('base64');
  const cert = `-----BEGIN CERTIFICATE-----\n${text.replace(/.{64}(?!$)/g, '$&\n')}\n-----END CERTIFICATE-----\n`;
  return { cert, key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString() };
}

function certificateBody(options: CertificateOptions, publicKey: KeyObject, algorithm: Buffer): Buffer {
  const { names, issuer, authority, isPinned, notBeforeMs, notAfterMs } = options;
  // The subject must not look like a host name, or it would be checked against the CA's name constraints.
  const subject = authority ?? `Holdfast ${isPinned ? 'database' : 'dashboard'} ${names[0] ?? ''}`;
  const signing = issuer && new X509Certificate(issuer.cert);
  const signer = signing && /^CN=(.*)$/m.exec(signing.subject)?.[1];
  const extensions = [
    ...(authority !== undefined ? authorityExtensions : isPinned ? pinnedExtensions : serverExtensions)(
      names,
    ),
    // In a CA certificate, this keeps the key from signing for other purposes, such as mail and code.
    extension(OID.extendedKeyUsage, der(TAG.sequence, oid(OID.serverAuth))),
    ...keyIdentifierExtensions(publicKey, signing),
  ];
  const serial = randomBytes(16);
  // Make the serial number positive and without a leading zero byte, which DER forbids.
  serial[0] = ((serial[0] ?? 0) & 0x3f) | 0x40;
  return der(
    TAG.sequence,
    der(0xa0, der(TAG.integer, Buffer.of(2))),
    der(TAG.integer, serial),
    algorithm,
    commonName(signer ?? subject),
    der(TAG.sequence, time(notBeforeMs), time(notAfterMs)),
    commonName(subject),
    publicKey.export({ type: 'spki', format: 'der' }),
    der(0xa3, der(TAG.sequence, ...extensions)),
  );
}

function commonName(name: string): Buffer {
  const pair = der(TAG.sequence, oid(OID.commonName), der(TAG.text, Buffer.from(name.slice(0, 64))));
  return der(TAG.sequence, der(TAG.set, pair));
}

function serverExtensions(names: readonly string[]): Buffer[] {
  return [
    criticalExtension(OID.basicConstraints, der(TAG.sequence)),
    // This bit string sets only digitalSignature.
    criticalExtension(OID.keyUsage, der(TAG.bits, Buffer.of(7, 0x80))),
    extension(OID.subjectAltName, der(TAG.sequence, ...names.map(altName))),
  ];
}

/** Some TLS libraries accept only a CA certificate in a CA file. */
function pinnedExtensions(names: readonly string[]): Buffer[] {
  return [
    criticalExtension(OID.basicConstraints, der(TAG.sequence, TRUE)),
    extension(OID.subjectAltName, der(TAG.sequence, ...names.map(altName))),
  ];
}

function authorityExtensions(names: readonly string[]): Buffer[] {
  return [
    criticalExtension(OID.basicConstraints, der(TAG.sequence, TRUE, der(TAG.integer, Buffer.of(0)))),
    // This bit string sets only keyCertSign.
    criticalExtension(OID.keyUsage, der(TAG.bits, Buffer.of(2, 0x04))),
    criticalExtension(OID.nameConstraints, nameConstraints(names)),
  ];
}

/** Confines a stolen CA key to the given hosts. A name type without constraints would be unrestricted. */
function nameConstraints(names: readonly string[]): Buffer {
  const addresses = names.filter((name) => isIP(name)).map((name) => Buffer.from(addressBytes(name)));
  const hosts = [...names.filter((name) => !isIP(name)), NO_HOST];
  const permitted = [
    ...hosts.map(altName),
    ...addresses.map((bytes) => der(ALT_NAME.address, bytes, Buffer.alloc(bytes.length, 0xff))),
    der(ALT_NAME.mail, Buffer.from(NO_HOST)),
    der(ALT_NAME.uri, Buffer.from(NO_HOST)),
  ];
  // These are 0.0.0.0/0 and ::/0, each as an address followed by its mask.
  const everyAddress = [4, 16].map((length) => der(ALT_NAME.address, Buffer.alloc(2 * length)));
  // A permitted name includes its subdomains: a host named `dev` would cover a top-level domain. A leading dot matches
  // only the subdomains.
  const subdomains = hosts.map((host) => der(ALT_NAME.host, Buffer.from(`.${host}`)));
  const excluded = addresses.length === 0 ? [...subdomains, ...everyAddress] : subdomains;
  return der(TAG.sequence, subtrees(0xa0, permitted), subtrees(0xa1, excluded));
}

function subtrees(tag: number, names: readonly Buffer[]): Buffer {
  return der(tag, ...names.map((name) => der(TAG.sequence, name)));
}

/** @param issuer the CA certificate; undefined for a self-signed certificate */
function keyIdentifierExtensions(publicKey: KeyObject, issuer: X509Certificate | undefined): Buffer[] {
  const own = extension(OID.subjectKeyIdentifier, der(TAG.octets, keyIdentifier(publicKey)));
  // A CA of version 0.9.0 has no identifier to refer to.
  if (issuer && !hasKeyIdentifier(issuer.raw)) return [own];
  const signer = der(0x80, keyIdentifier(issuer?.publicKey ?? publicKey));
  return [own, extension(OID.authorityKeyIdentifier, der(TAG.sequence, signer))];
}

/** Derives the identifier of a key as in RFC 7093, section 2, method 1. */
function keyIdentifier(publicKey: KeyObject): Buffer {
  const point = publicKey.export({ type: 'spki', format: 'der' }).subarray(-POINT_BYTES);
  return createHash('sha256').update(point).digest().subarray(0, KEY_IDENTIFIER_BYTES);
}

function extension(id: string, value: Buffer): Buffer {
  return der(TAG.sequence, oid(id), der(TAG.octets, value));
}

function criticalExtension(id: string, value: Buffer): Buffer {
  return der(TAG.sequence, oid(id), TRUE, der(TAG.octets, value));
}

function altName(name: string): Buffer {
  return isIP(name)
    ? der(ALT_NAME.address, Buffer.from(addressBytes(name)))
    : der(ALT_NAME.host, Buffer.from(name));
}

/** Encodes a date up to 2049 as a UTCTime (`YYMMDDhhmmssZ`), and a later one with its century. */
function time(atMs: number): Buffer {
  const digits = new Date(atMs).toISOString().replace(/\D/g, '');
  const isLate = digits >= '2050';
  return der(isLate ? TAG.longTime : TAG.time, Buffer.from(`${digits.slice(isLate ? 0 : 2, 14)}Z`));
}

function oid(hex: string): Buffer {
  return der(TAG.oid, Buffer.from(hex, 'hex'));
}

/** Encodes a DER value as tag, length and content. */
function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const size =
    length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.of(tag, ...size), content]);
}
