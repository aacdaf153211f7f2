import { isIP } from 'node:net';
import { join } from 'node:path';
import {
  type Peer,
  type Peers,
  publishPeer,
  rememberPeers,
  sourceAddresses,
} from '../../shared/database/peers.ts';
import { ensureCertificate, SERVER_PEM } from '../../shared/database/server-certificate.ts';
import { AUTO_CONF } from './auto-conf.ts';
import type { ClusterView } from './cluster-view.ts';
import { mainFile, settingsIn } from './configuration-files.ts';
import { type Context, hostsOf, isManaged } from './parameters.ts';
import type { ServerStatus } from './server-status.ts';
import { changeSettingsLocked } from './settings-locks.ts';

/*
 * A standby verifies its primary by SCRAM with channel binding: the server proves that it knows the password, and that
 * it is the end of this TLS connection. That works with any certificate, whatever its issuer, names and dates, so the
 * server keeps the one that its clients know. It gets one from the agent only if it has none.
 */

const OWN_SETTINGS: Readonly<Record<string, string>> = {
  ssl: 'on',
  ssl_cert_file: SERVER_PEM,
  ssl_key_file: SERVER_PEM,
};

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

/** Turns TLS on in a server whose configuration says nothing of it, and gives way once it does. */
export async function maintainTls(context: Context, status: ServerStatus): Promise<void> {
  const own = ownSettings(context);
  if (own.length > 0) {
    const isConfigured = settingsIn(mainFile(context)).some(([name]) => Object.hasOwn(OWN_SETTINGS, name));
    if (isConfigured)
      await changeSettingsLocked(context, status, Object.fromEntries(own.map((name) => [name, undefined])));
  } else if (status.tls.isUnconfigured) {
    writeCertificate(context);
    await changeSettingsLocked(context, status, OWN_SETTINGS);
  }
}

/** Precedes each start, because a rewind or a restore can leave the settings without a usable file. */
export function prepareCertificate(context: Context): void {
  if (ownSettings(context).length > 0) writeCertificate(context);
}

/** Returns the names of the settings with which the agent has turned TLS on. */
export function ownSettings({ parameters }: Context): string[] {
  const present = new Map(settingsIn(join(parameters.pgdata, AUTO_CONF)));
  const names = Object.keys(OWN_SETTINGS).filter((name) => present.get(name) === OWN_SETTINGS[name]);
  return names.some((name) => name !== 'ssl') ? names : [];
}

function writeCertificate({ parameters, nodeName }: Context): void {
  ensureCertificate(parameters.pgdata, nodeName ?? 'localhost');
}

/** Returns what a standby may demand of this server without being refused. */
function tlsOf(context: Context, { tls }: ServerStatus, known: Peer['tls']): Peer['tls'] {
  if (!tls.isOn) return undefined;
  // The rules in the file are not yet those of the server.
  if (tls.rules === null) return known;
  if (isManaged(context)) return 'verified';
  const { replication_user: role } = context.parameters;
  const applies = (user: string) => user === role || user === 'all' || /^[+/]/.test(user);
  const rules = tls.rules.filter(({ users, method }) => users.some(applies) && method !== 'reject');
  if (rules.some(({ type }) => type === 'hostnossl')) return undefined;
  return rules.every(({ method }) => method === 'scram-sha-256') ? 'verified' : 'encrypted';
}
