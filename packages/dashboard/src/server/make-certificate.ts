import {
  createPrivateKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto';
import { isIP } from 'node:net';
import { addressBytes, scopeOf } from './certificate-scope.ts';

/** A certificate and its private key, both in PEM format. */
export interface ServerCertificate {
  readonly cert: string;
  readonly key: string;
}

export interface CertificateOptions {
  /** Host names and IP addresses, primary first. A CA may sign for the networks and domains that contain them. */
  readonly names: readonly string[];
  /** The CA that signs the certificate. @default self-signed */
  readonly issuer?: ServerCertificate;
  /** If set, creates a CA certificate with this ASCII name. @default a server certificate */
  readonly authority?: string;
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
};
/** GeneralName tags for a DNS name and an IP address. */
const ALT_NAME = { host: 0x82, address: 0x87 };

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
  const { names, issuer, authority, notBeforeMs, notAfterMs } = options;
  // The subject must not look like a host name, or it would be checked against the CA's name constraints.
  const subject = authority ?? `Holdfast dashboard ${names[0] ?? ''}`;
  const signer = issuer && /^CN=(.*)$/m.exec(new X509Certificate(issuer.cert).subject)?.[1];
  const extensions = authority === undefined ? serverExtensions(names) : authorityExtensions(names);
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
    der(TAG.sequence, oid(OID.subjectAltName), der(TAG.octets, der(TAG.sequence, ...names.map(altName)))),
    der(TAG.sequence, oid(OID.extendedKeyUsage), der(TAG.octets, der(TAG.sequence, oid(OID.serverAuth)))),
  ];
}

/** Returns the CA extensions. Name constraints confine a stolen CA key to this cluster's networks and domains. */
function authorityExtensions(names: readonly string[]): Buffer[] {
  const yes = der(TAG.flag, Buffer.of(0xff));
  const critical = (id: string, value: Buffer): Buffer =>
    der(TAG.sequence, oid(id), yes, der(TAG.octets, value));
  // Always list a DNS name and an IP address, because a name type without constraints is unrestricted.
  const allowed = [...names, 'holdfast.invalid', '127.0.0.1'].map((name) => {
    const scope = scopeOf(name);
    return 'domain' in scope
      ? der(ALT_NAME.host, Buffer.from(scope.domain))
      : der(ALT_NAME.address, scope.network, scope.mask);
  });
  const subtrees = der(0xa0, ...allowed.map((each) => der(TAG.sequence, each)));
  return [
    critical(OID.basicConstraints, der(TAG.sequence, yes, der(TAG.integer, Buffer.of(0)))),
    // This bit string sets only keyCertSign.
    critical(OID.keyUsage, der(TAG.bits, Buffer.of(2, 0x04))),
    critical(OID.nameConstraints, der(TAG.sequence, subtrees)),
  ];
}

function altName(name: string): Buffer {
  return isIP(name) ? der(ALT_NAME.address, addressBytes(name)) : der(ALT_NAME.host, Buffer.from(name));
}

/** Encodes a UTCTime (`YYMMDDhhmmssZ`), which certificates use for dates up to 2049. */
function time(atMs: number): Buffer {
  const digits = new Date(atMs).toISOString().replace(/\D/g, '');
  return der(TAG.time, Buffer.from(`${digits.slice(2, 14)}Z`));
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
