import { join } from 'node:path';
import type { Identity } from '@holdfast/agent-sdk';
import type { CopyReport } from '@holdfast/replication';
import type { Db } from 'mongodb';
import {
  type Peers,
  publishPeer,
  readPeers,
  rememberedPeers,
  rememberPeers,
  sourceAddresses,
} from '../../shared/database/peers.ts';
import {
  ensureCertificate,
  ownCertificate,
  PEERS_PEM,
  SERVER_PEM,
  trustedCertificates,
  writeTrusted,
} from '../../shared/database/server-certificate.ts';
import { readIfPresent, writeRunFile } from '../../shared/processes/run-files.ts';
import type { MemberReport } from './member-report.ts';
import { type Context, serverUser } from './parameters.ts';

/*
 * A server in the mode allowTLS accepts TLS, and one in preferTLS also uses it to reach all other members. A set
 * therefore changes over once every member has a certificate. Clients can connect without TLS in both modes.
 */

const TLS_MODE = 'net.tls.mode';

/** Writes the certificates, and returns the server's options for them. @param online undefined without the cluster */
export function tlsArguments(context: Context, user: Identity, online: Peers | undefined): string[] {
  const { dbpath, tls_certificate, tls_ca } = context.parameters;
  if (tls_certificate !== undefined)
    return ['--tlsMode=requireTLS', `--tlsCertificateKeyFile=${tls_certificate}`, `--tlsCAFile=${tls_ca}`];
  const node = context.nodeName ?? 'localhost';
  ensureCertificate(dbpath, node, user);
  const peers = new Map([...rememberedPeers(dbpath), ...(online ?? [])]);
  const hasChangedOver = [...peers.values()].some(({ tls }) => tls === 'verified');
  peers.set(node, { sources: [], certificate: ownCertificate(dbpath) });
  const trusted = trustedCertificates(peers);
  writeTrusted(dbpath, trusted);
  writeRunFile(loadedFile(context), trusted);
  return [
    `--tlsMode=${hasChangedOver ? 'preferTLS' : 'allowTLS'}`,
    `--tlsCertificateKeyFile=${join(dbpath, SERVER_PEM)}`,
    `--tlsCAFile=${join(dbpath, PEERS_PEM)}`,
    // The CA file has only the members, whatever their names in the set. They log in with the key file.
    '--tlsAllowInvalidHostnames',
    '--tlsAllowConnectionsWithoutCertificates',
    '--setParameter=tlsWithholdClientCertificate=true',
  ];
}

/**
 * Makes the server trust the other members, and use TLS once all of them accept it. Returns what the report must add.
 * @throws AgentError, or the driver's error
 */
export async function secureMember(
  context: Context,
  admin: Db,
  own: MemberReport,
  reports: readonly CopyReport[],
): Promise<Pick<MemberReport, 'pendingRestart' | 'warnings'>> {
  const { dbpath, tls_certificate } = context.parameters;
  if (tls_certificate !== undefined) return {};
  const { tlsMode } = await admin.command({ getParameter: 1, tlsMode: 1 });
  if (tlsMode === 'disabled') return { pendingRestart: [TLS_MODE] };
  // A new certificate replaces a damaged one, and is loaded below.
  if (!ownCertificate(dbpath))
    ensureCertificate(dbpath, context.nodeName ?? 'localhost', await serverUser(context));
  const isPreferred = tlsMode !== 'allowTLS';
  const entry = {
    sources: sourceAddresses(),
    tls: isPreferred ? 'verified' : 'encrypted',
    certificate: ownCertificate(dbpath),
  } as const;
  const peers = await rememberPeers(
    context,
    dbpath,
    await publishPeer(context, await readPeers(context), entry),
    [],
  );
  const trusted = trustedCertificates(peers);
  if (trusted.trim() !== readIfPresent(loadedFile(context))) {
    writeTrusted(dbpath, trusted);
    await admin.command({ rotateCertificates: 1 });
    writeRunFile(loadedFile(context), trusted);
  }
  if (isPreferred) return {};
  const set = [own, ...reports].find(({ replicaSet }) => replicaSet?.id)?.replicaSet;
  const members = set?.members ?? reports.map(({ node }) => ({ node, host: node }));
  const lacking = members.filter(({ node }) => !peers.get(node ?? '')?.certificate);
  if (lacking.length === 0) await changeOver(admin, own);
  // A member in the cluster reports its own pending restart, and one that is down has no node yet.
  const isOutside = (set?.members ?? []).filter(({ node, healthy }) => node === undefined && healthy);
  if (isOutside.length === 0) return {};
  const hosts = isOutside.map(({ host }) => host).join(', ');
  return {
    warnings: [
      ...(own.warnings ?? []),
      `replication is not encrypted, because the cluster does not run ${hosts}: set tls_certificate`,
    ],
  };
}

/** Returns true if the server has no TLS, as after a start by hand, although the other members connect only with it. */
export async function isCutOffWithoutTls(
  context: Context,
  { pendingRestart }: MemberReport,
): Promise<boolean> {
  if (!pendingRestart?.includes(TLS_MODE)) return false;
  return [...(await readPeers(context))].some(
    ([name, { tls }]) => name !== context.nodeName && tls === 'verified',
  );
}

/** The new mode applies only to new connections. */
async function changeOver(admin: Db, { replicaSet, role }: MemberReport): Promise<void> {
  await admin.command({ setParameter: 1, tlsMode: 'preferTLS' });
  if (!replicaSet?.id) return;
  await admin.command({ dropConnections: 1, hostAndPort: replicaSet.members.map(({ host }) => host) });
  const { syncSourceHost } = await admin.command({ replSetGetStatus: 1 });
  if (role === 'replica' && syncSourceHost) await admin.command({ replSetSyncFrom: syncSourceHost });
}

/** This file has the certificates that the running server trusts. */
function loadedFile({ runFolder, instance }: Context): string {
  return join(runFolder, `mongodb-${instance}.trusted`);
}
