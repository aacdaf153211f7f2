import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { pathExists } from '@holdfast/agent-sdk';
import { replaceFileSync } from '@holdfast/store/files';

const DIRECTORY = '/proc/sys/net/ipv4/conf/all';
/**
 * With `arp_ignore=1` the host replies only for addresses of the receiving interface. With `arp_announce=2` it uses
 * only the sending interface's addresses as the source of a request. The higher of the values for `all` and for the
 * interface applies (see the kernel's ip-sysctl).
 */
const WANTED = { arp_ignore: 1, arp_announce: 2 } as const;
type Setting = keyof typeof WANTED;
const SETTINGS = Object.keys(WANTED) as Setting[];

const PREFIX = 'direct-server-';
/** File with the original ARP settings, written by the first resource that changes them. */
const ORIGINAL_VALUES_FILE = 'direct-server.before';

/** Stops this host from answering ARP requests for addresses on `lo`. Not needed for IPv6. */
export function suppressArp(runDirectory: string, instance: string, ip: string): void {
  if (isIP(ip) === 6) return;
  const before = join(runDirectory, ORIGINAL_VALUES_FILE);
  writeFileSync(join(runDirectory, `${PREFIX}${instance}`), '');
  if (!pathExists(before)) {
    const values = Object.fromEntries(SETTINGS.map((name) => [name, currentValue(name)]));
    // Write atomically, because a truncated file would make every later stop fail.
    replaceFileSync(before, JSON.stringify(values), { flush: 'none' });
  }
  for (const name of SETTINGS)
    if (currentValue(name) < WANTED[name]) writeFileSync(join(DIRECTORY, name), String(WANTED[name]));
}

/** Describes each ARP setting that has been lowered below the required value. */
export function wrongSettings(ip: string): string[] {
  if (isIP(ip) === 6) return [];
  const wrong = SETTINGS.filter((name) => currentValue(name) < WANTED[name]);
  return wrong.map((name) => `net.ipv4.conf.all.${name} is ${currentValue(name)}, not ${WANTED[name]}`);
}

/** Returns true from just before a resource changes the ARP settings until they are restored. */
export function isArpSuppressed(runDirectory: string, instance: string): boolean {
  return pathExists(join(runDirectory, `${PREFIX}${instance}`));
}

/** Restores the original ARP settings when the last resource that needs them stops. */
export function restoreSettings(runDirectory: string, instance: string): void {
  const own = `${PREFIX}${instance}`;
  const before = join(runDirectory, ORIGINAL_VALUES_FILE);
  const isLast = !readdirSync(runDirectory).some((name) => name.startsWith(PREFIX) && name !== own);
  if (isLast && pathExists(before)) {
    const values = JSON.parse(readFileSync(before, 'utf8')) as Readonly<Record<Setting, number>>;
    for (const name of SETTINGS) {
      // Keep a value that an administrator has changed in the meantime.
      if (currentValue(name) === WANTED[name]) writeFileSync(join(DIRECTORY, name), String(values[name]));
    }
    rmSync(before);
  }
  // Remove the marker last, so that an interrupted stop is repeated.
  rmSync(join(runDirectory, own), { force: true });
}

function currentValue(name: Setting): number {
  return Number(readFileSync(join(DIRECTORY, name), 'utf8'));
}
