import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { isIP, SocketAddress } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import { dirname } from 'node:path';
import type { MemberTiming } from '@holdfast/client';
import { decodeText } from '@holdfast/formats';
import { HoldfastError, isNodeName, withoutPort } from '@holdfast/model';
import { replaceFileSync } from '@holdfast/store/files';

/** Path of the installed daemon's node-local configuration. */
export const LOCAL_CONFIGURATION = '/etc/holdfast/holdfast.json';

/** Node-local settings. A setting that is omitted keeps its value from the file. */
export interface LocalNodeSettings {
  readonly name?: string | undefined;
  /** This node's address on each link, in link order: `IP` or `IP:PORT`. */
  readonly addresses?: readonly string[] | undefined;
  /** The timing of the cluster that this node creates or joins. */
  readonly timing?: MemberTiming | undefined;
}

/** Returns true if the local configuration file exists. */
export function isConfigured(): boolean {
  return existsSync(LOCAL_CONFIGURATION);
}

/**
 * Merges the given settings into the local configuration file.
 * @throws HoldfastError USAGE for values that the daemon would reject, FILE_UNREADABLE, FILE_UNWRITABLE
 */
export function writeLocalConfiguration({ name, addresses, timing }: LocalNodeSettings): void {
  if (name !== undefined && !isNodeName(name))
    refuse(`invalid node name "${name}": expected 1 to 63 letters, digits, dots, dashes or underscores`);
  for (const address of addresses ?? []) requireLocalAddress(address);
  const settings = {
    ...readSettings(),
    ...(name === undefined ? {} : { name }),
    ...(addresses === undefined ? {} : { links: addresses }),
    // Copy only these two fields, because the timing may come from a join token.
    ...(timing && {
      heartbeatIntervalMs: timing.heartbeatIntervalMs,
      detectionTimeoutMs: timing.detectionTimeoutMs,
    }),
  };
  try {
    mkdirSync(dirname(LOCAL_CONFIGURATION), { recursive: true });
    const mode = isConfigured() ? statSync(LOCAL_CONFIGURATION).mode & 0o777 : 0o644;
    replaceFileSync(LOCAL_CONFIGURATION, `${JSON.stringify(settings, null, 2)}\n`, { mode });
  } catch (error) {
    const problem = (error as NodeJS.ErrnoException).code ?? String(error);
    throw new HoldfastError('FILE_UNWRITABLE', { path: LOCAL_CONFIGURATION, problem });
  }
}

/** Returns the host name without its domain. @throws HoldfastError USAGE if it is empty or `localhost` */
export function shortHostname(): string {
  const [name = ''] = hostname().split('.');
  if (name !== '' && name !== 'localhost') return name;
  return refuse(`cannot use the host name "${hostname()}" as the node name: use --node NAME`);
}

/** Returns the node name in the local configuration, or undefined if this host has none. */
export function configuredName(): string | undefined {
  return (readSettings() as LocalNodeSettings).name;
}

/** Returns the watchdog device in the local configuration, or undefined if it names none. */
export function configuredWatchdog(): string | undefined {
  return (readSettings() as { watchdog?: string }).watchdog;
}

function readSettings(): object {
  if (!isConfigured()) return {};
  try {
    return JSON.parse(decodeText(readFileSync(LOCAL_CONFIGURATION))) as object;
  } catch (error) {
    throw new HoldfastError('FILE_UNREADABLE', {
      path: LOCAL_CONFIGURATION,
      problem: (error as Error).message,
    });
  }
}

/** Checks that an address belongs to this host, so that the daemon can bind to it. @throws HoldfastError USAGE */
export function requireLocalAddress(text: string): void {
  const host = isIP(text) ? text : withoutPort(text).replace(/^\[|\]$/g, '');
  if (!isIP(host)) refuse(`invalid IP address "${text}"`);
  const own = Object.values(networkInterfaces()).flatMap((addresses = []) =>
    addresses.map(({ address }) => address),
  );
  // Normalize the address before comparing: fd00:0::1 is fd00::1.
  const { address } = new SocketAddress({ address: host, family: isIP(host) === 6 ? 'ipv6' : 'ipv4' });
  if (!own.includes(address)) refuse(`${host} is not an address of this host (available: ${own.join(', ')})`);
}

function refuse(problem: string): never {
  throw new HoldfastError('USAGE', { problem });
}
