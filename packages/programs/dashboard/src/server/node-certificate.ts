import { randomBytes, X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { dirname, join } from 'node:path';
import type { ControlClient, DashboardAuthority } from '@holdfast/client';
import { replaceFile } from '@holdfast/store/files';
import { makeCertificate, type ServerCertificate } from '@holdfast/transport/certificate';
import { confinableHosts, mayServe } from './certificate-scope.ts';

const DAY_MS = 86_400_000;
/** Validity period of a node's certificate. Browsers reject much longer ones. */
const VALID_DAYS = 390;
const RENEW_BEFORE_DAYS = 30;
const AUTHORITY_DAYS = 3650;
/** File beside the node's certificate that holds the CA certificate for browsers, without its key. */
const AUTHORITY_FILE = 'dashboard-authority.pem';

/** Timeout for fetching the CA, which is ample if the cluster has a leader. Milliseconds. */
const AUTHORITY_MS = 4_000;

export interface NodeCertificateOptions {
  /** The host name or IP address at which browsers reach the dashboard. */
  readonly name: string;
  /** Returns the host names or IP addresses at which the other nodes may serve a dashboard. */
  readonly others: () => Promise<readonly string[]>;
  /** The certificate being served, which stays in use while the cluster is unreachable. @default none */
  readonly present?: ServerCertificate | undefined;
}

/**
 * Returns this node's dashboard certificate from its root-only file, or issues a new one. A new certificate is signed
 * by the cluster's CA if the CA may sign for the name, and is self-signed otherwise. The certificate is reissued when
 * the CA changes.
 */
export async function nodeCertificate(
  client: Pick<ControlClient, 'dashboardAuthority'>,
  path: string,
  { name, others, present }: NodeCertificateOptions,
): Promise<ServerCertificate> {
  const authorityPath = join(dirname(path), AUTHORITY_FILE);
  const found = readSavedCertificate(path);
  const saved = found && isUsable(found, name) ? found : undefined;
  const known = readText(authorityPath);
  // Keep a certificate issued by a Holdfast version that had no CA, because browsers may already trust it.
  if (saved && known === undefined) return saved;
  const proposed = newAuthority(confinableHosts([name, ...(await others())]));
  const authority = await client
    .dashboardAuthority(proposed, { timeoutMs: AUTHORITY_MS })
    .catch((error) => error);
  const hasAuthority = 'key' in authority;
  const isReplaced = hasAuthority && authority.certificate !== known;
  if (saved && !isReplaced) return saved;
  if (!hasAuthority && present) return present;
  const made = newCertificate(name, hasAuthority ? authority : undefined);
  // Without the CA, as when there is no leader, nothing is saved, so that the CA signs a later certificate.
  if (!hasAuthority) return made;
  await replaceFile(path, made.key + made.cert, { mode: 0o600 });
  writeFileSync(authorityPath, authority.certificate);
  return made;
}

function newCertificate(name: string, authority?: DashboardAuthority): ServerCertificate {
  const options = { names: [name], ...validFor(VALID_DAYS) };
  if (!authority || !mayServe(authority, name)) return makeCertificate(options);
  const { certificate, key: issuerKey } = authority;
  const { cert, key } = makeCertificate({ ...options, issuer: { cert: certificate, key: issuerKey } });
  return { key, cert: cert + certificate };
}

/** Creates a CA for the cluster's dashboards. @param names the known dashboard hosts */
function newAuthority(names: readonly string[]): DashboardAuthority {
  const authority = `Holdfast ${randomBytes(3).toString('hex')}`;
  const valid = validFor(AUTHORITY_DAYS);
  const { cert: certificate, key } = makeCertificate({ names, authority, ...valid });
  return { certificate, key, names, signsUntilMs: valid.notAfterMs - VALID_DAYS * DAY_MS };
}

function validFor(days: number): { readonly notBeforeMs: number; readonly notAfterMs: number } {
  const nowMs = Date.now();
  return { notBeforeMs: nowMs - DAY_MS, notAfterMs: nowMs + days * DAY_MS };
}

function readSavedCertificate(path: string): ServerCertificate | undefined {
  const text = readText(path);
  if (text === undefined) return undefined;
  const at = text.indexOf('-----BEGIN CERTIFICATE-----');
  return { key: text.slice(0, at), cert: text.slice(at) };
}

function readText(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}

function isUsable({ cert }: ServerCertificate, name: string): boolean {
  try {
    const certificate = new X509Certificate(cert);
    const matchedName = isIP(name) ? certificate.checkIP(name) : certificate.checkHost(name);
    return (
      matchedName !== undefined && Date.parse(certificate.validTo) - Date.now() > RENEW_BEFORE_DAYS * DAY_MS
    );
  } catch {
    // A truncated or edited file is simply replaced.
    return false;
  }
}
