import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { resolve } from 'node:path';
import {
  type Peer,
  type Peers,
  publishPeer,
  rememberPeers,
  sourceAddresses,
} from '../../shared/database/peers.ts';
import type { ClusterView } from './cluster-view.ts';
import { type Context, hostsOf, isManaged } from './parameters.ts';
import type { ServerStatus } from './server-status.ts';

/*
 * A standby verifies its primary by SCRAM with channel binding: the server proves that it knows the password, and that
 * it is the end of this TLS connection. That works whatever the certificate's issuer, names and dates, so the
 * server keeps the one that its clients know.
 */

/** Tells the other nodes where this one connects from. The first report must follow this. @throws AgentError */
export function announcePeer(
  context: Context,
  { node, peers }: Pick<ClusterView, 'node' | 'peers'>,
  status?: ServerStatus,
): Promise<Peers> {
  const sources = [...sourceAddresses(), ...hostsOf(context, node).filter((each) => isIP(each) !== 0)];
  const known = peers.get(node)?.tls;
  return publishPeer(context, peers, { sources, tls: status ? tlsOf(context, status, known) : known });
}

/** Notes the nodes that the access rules are to admit. The data directory must hold a database. @throws AgentError */
export async function notePeers(context: Context, view: ClusterView, status?: ServerStatus): Promise<void> {
  const peers = await announcePeer(context, view, status);
  if (!isManaged(context)) return;
  const reporting = view.reports.map(({ node }) => node);
  await rememberPeers(context, context.parameters.pgdata, peers, reporting);
}

/** Returns what a standby may demand of this server without being refused. */
function tlsOf(context: Context, { tls }: ServerStatus, known: Peer['tls']): Peer['tls'] {
  if (!tls.isOn) return undefined;
  const best = allowsBinding(resolve(context.parameters.pgdata, tls.certificateFile))
    ? 'verified'
    : 'encrypted';
  if (isManaged(context)) return best;
  // The rules in the file are not yet those of the server.
  if (tls.rules === null) return known;
  const { replication_user: role } = context.parameters;
  const applies = (user: string) => user === role || user === 'all' || /^[+/]/.test(user);
  const rules = tls.rules.filter(({ users, method }) => users.some(applies) && method !== 'reject');
  if (rules.some(({ type }) => type === 'hostnossl')) return undefined;
  return rules.every(({ method }) => method === 'scram-sha-256') ? best : 'encrypted';
}

/** Channel binding hashes a certificate as its signature does, and some kinds of signature name no hash. */
function allowsBinding(path: string): boolean {
  try {
    return !/^(ed25519|ed448|rsassaPss)$/i.test(
      new X509Certificate(readFileSync(path)).signatureAlgorithm ?? '',
    );
  } catch {
    // The server goes on with the certificate that it has loaded.
    return true;
  }
}
