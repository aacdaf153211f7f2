import { join } from 'node:path';
import type { Identity } from '@holdfast/agent-sdk';
import type { Peer } from '../database/peers.ts';
import { ensureCertificate, ownCertificate, SERVER_PEM } from '../database/server-certificate.ts';
import { ownAddress } from './addresses.ts';
import { type Context, readRunFile, writeRunFile } from './flavor.ts';
import { optionValue, startedOptions } from './pending-restart.ts';
import type { ReplicationState } from './server-state.ts';

const SERVED = '.certificate';

/** Returns the options that give the server a certificate, unless the DBA has set up TLS or has turned it off. */
export function tlsOptions(context: Context, user: Identity): string[] {
  if (!needsCertificate(context)) return [];
  const { datadir } = context.parameters;
  ensureCertificate(datadir, ownAddress(context), user);
  // The server keeps this certificate, whatever becomes of the file.
  writeRunFile(context, SERVED, ownCertificate(datadir) ?? '');
  const defaults = {
    ssl_ca: context.flavor.defaultCa?.(context),
    // A replica that has not learned a new certificate yet fails once a second, and its host would be blocked for good.
    max_connect_errors: 2 ** 32 - 1,
  };
  const unset = Object.entries(defaults).filter(
    ([name, value]) => value && optionValue(context, startedOptions(context), name) === undefined,
  );
  return [
    `--ssl-cert=${join(datadir, SERVER_PEM)}`,
    `--ssl-key=${join(datadir, SERVER_PEM)}`,
    ...unset.map(([name, value]) => `--${name}=${value}`),
  ];
}

/** Returns what the other nodes may demand of the running server. */
export function offeredTls(context: Context, state: ReplicationState): Pick<Peer, 'tls' | 'certificate'> {
  const certificate = isPinned(state) ? readRunFile(context, SERVED) : undefined;
  return { certificate, tls: certificate ? 'verified' : state.certificateFile ? 'encrypted' : undefined };
}

/** Returns the option that a restart would change, if the server was started without its certificate. */
export function pendingTls(context: Context, state: ReplicationState): string[] {
  return !isPinned(state) && needsCertificate(context) ? ['ssl_cert'] : [];
}

function isPinned({ certificateFile }: ReplicationState): boolean {
  return certificateFile.endsWith(`/${SERVER_PEM}`);
}

function needsCertificate(context: Context): boolean {
  const value = (name: string) => optionValue(context, startedOptions(context), name);
  const isDecided =
    ['ssl_cert', 'ssl_key', 'skip_ssl', 'disable_ssl'].some((name) => value(name) !== undefined) ||
    /^(0|off|false)$/i.test(value('ssl') ?? '');
  return !context.parameters.tls_ca && !isDecided && !context.flavor.hasStoredCertificate?.(context);
}
