/** The DER encoding of the object identifier of the extension subjectKeyIdentifier (RFC 5280, 4.2.1.2). */
const SUBJECT_KEY_IDENTIFIER = [0x06, 0x03, 0x55, 0x1d, 0x0e];

/**
 * Returns true if a dashboard certificate has a key identifier. Those of versions up to 0.9.0 have none, and a CA
 * without one is also valid for the networks and domains around its hosts.
 * @param der the certificate in DER
 */
export function hasKeyIdentifier(der: Uint8Array): boolean {
  return der.some((_, start) => SUBJECT_KEY_IDENTIFIER.every((byte, at) => der[start + at] === byte));
}
