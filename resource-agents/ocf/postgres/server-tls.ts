import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ensureCertificate, SERVER_PEM } from '../../shared/database/server-certificate.ts';
import { AUTO_CONF, changeSettings } from './auto-conf.ts';
import { mainFile, settingsIn } from './configuration-files.ts';
import type { Context } from './parameters.ts';
import type { ServerStatus } from './server-status.ts';
import { changeSettingsLocked } from './settings-locks.ts';

/*
 * The agent turns TLS on in a server whose configuration says nothing of it. postgresql.auto.conf overrides all other
 * files, so each of these settings gives way once the DBA has made it.
 */

/** Marks a server that has got its TLS from the agent. */
const MARK = 'holdfast.ssl';
const FILES = ['ssl_cert_file', 'ssl_key_file'];
const OWN_SETTINGS = { ssl: 'on', ssl_cert_file: SERVER_PEM, ssl_key_file: SERVER_PEM };

export async function maintainTls(context: Context, status: ServerStatus): Promise<void> {
  const changes = status.tls.isUnconfigured ? { [MARK]: 'on', ...OWN_SETTINGS } : dueChanges(context);
  if (Object.keys(changes).length === 0) return;
  if (changes.ssl_key_file) writeCertificate(context);
  await changeSettingsLocked(context, status, changes);
}

/** Precedes each start, because a rewind or a restore can leave the settings without a usable file. */
export function prepareTls(context: Context): void {
  const changes = dueChanges(context);
  if (changes.ssl_key_file || ownSettings(context).includes('ssl_key_file')) writeCertificate(context);
  if (Object.keys(changes).length > 0) changeSettings(context, changes);
}

/** Returns the names of the settings of TLS that are the agent's at present. */
export function ownSettings(context: Context): string[] {
  const local = localSettings(context);
  return Object.entries(OWN_SETTINGS).flatMap(([name, value]) =>
    local.has(MARK) && local.get(name) === value ? name : [],
  );
}

/** Returns, as `NAME=VALUE`, what will replace the agent's settings once this file is postgresql.conf. */
export function tlsOverrides(context: Context, file: string): string[] {
  const changes = dueChanges(context, file);
  // The agent's certificate may not have been written yet.
  if (changes.ssl_key_file) return ['ssl=off'];
  const values = new Map([
    ['ssl_cert_file', 'server.crt'],
    ['ssl_key_file', 'server.key'],
    ...settingsIn(file),
  ]);
  return Object.entries(changes).map(([name, value]) => `${name}=${value ?? values.get(name)}`);
}

function dueChanges(context: Context, file = mainFile(context)): Record<string, string | undefined> {
  const local = localSettings(context);
  if (!local.has(MARK)) return {};
  const main = new Map(settingsIn(file));
  const hasCertificate =
    FILES.some((name) => main.has(name) || (local.get(name) ?? SERVER_PEM) !== SERVER_PEM) ||
    existsSync(join(context.parameters.pgdata, 'server.crt'));
  const changes = Object.entries(OWN_SETTINGS).flatMap(([name, value]) => {
    const isWanted = FILES.includes(name) ? !hasCertificate : !main.has(name);
    if (isWanted) return local.has(name) ? [] : [[name, value]];
    return local.get(name) === value ? [[name, undefined]] : [];
  });
  return Object.fromEntries(changes);
}

function localSettings({ parameters }: Context): Map<string, string> {
  return new Map(settingsIn(join(parameters.pgdata, AUTO_CONF)));
}

function writeCertificate({ parameters, nodeName }: Context): void {
  ensureCertificate(parameters.pgdata, nodeName ?? 'localhost');
}
