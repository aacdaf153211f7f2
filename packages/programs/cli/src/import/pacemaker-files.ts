import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { lookup } from 'node:dns/promises';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { decodeText } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { pacemakerProgram } from './pacemaker-program.ts';

/** The CIB that Pacemaker keeps on disk, used when it is not running. */
const SAVED_CIB = '/var/lib/pacemaker/cib/cib.xml';
const COROSYNC = '/etc/corosync/corosync.conf';
const SBD = ['/etc/default/sbd', '/etc/sysconfig/sbd'];
const ENVIRONMENT = ['/etc/default/pacemaker', '/etc/sysconfig/pacemaker'];
const BOOTH = '/etc/booth';
/** Output limit in bytes, enough for a CIB with thousands of resources. */
const MAX_CIB_BYTES = 512 * 1024 * 1024;

/** Returns the paths of the Pacemaker, Corosync, sbd and booth configuration files that exist on this host. */
export function localClusterFiles(): {
  corosync?: string;
  sbd?: string;
  environment?: string;
  booth: string[];
} {
  const sbd = SBD.find((path) => existsSync(path));
  const environment = ENVIRONMENT.find((path) => existsSync(path));
  const booths = existsSync(BOOTH) ? readdirSync(BOOTH).filter((name) => name.endsWith('.conf')) : [];
  return {
    ...(existsSync(COROSYNC) ? { corosync: COROSYNC } : {}),
    ...(sbd === undefined ? {} : { sbd }),
    ...(environment === undefined ? {} : { environment }),
    booth: booths.map((name) => join(BOOTH, name)),
  };
}

/** Returns the local Pacemaker's live CIB, or else its saved one. @throws HoldfastError USAGE if there is neither */
export function readLocalCib(timeoutMs: number): { readonly text: string; readonly isLive: boolean } {
  const { CIB_file: _, CIB_shadow: _shadow, ...env } = process.env;
  const program = pacemakerProgram('cibadmin');
  const options = { env, timeout: timeoutMs, maxBuffer: MAX_CIB_BYTES };
  const result = program === undefined ? undefined : spawnSync(program, ['--query'], options);
  if (result?.status === 0) return { text: decodeText(result.stdout, 'cib.xml'), isLive: true };
  let saved: Buffer;
  try {
    saved = readFileSync(SAVED_CIB);
  } catch {
    const problem =
      `cannot query Pacemaker on this host or read ${SAVED_CIB}: ` +
      'specify a saved CIB (cibadmin --query > FILE)';
    throw new HoldfastError('USAGE', { problem });
  }
  return { text: decodeText(saved, SAVED_CIB), isLive: false };
}

/** Resolves host names. Loopback addresses are ignored, because other nodes could not reach them. */
export async function addressesOf(names: ReadonlySet<string>): Promise<ReadonlyMap<string, string>> {
  const found = await Promise.all(
    [...names].map(async (name): Promise<[string, string][]> => {
      const answers = await lookup(name, { all: true }).catch(() => []);
      const other = answers.find(({ address }) => !/^(127\.|::1$)/.test(address));
      return other ? [[name, other.address]] : [];
    }),
  );
  return new Map(found.flat());
}

/** Returns an MD5 digest in hexadecimal, or undefined on a host that disables MD5 (FIPS). */
export function md5(text: string): string | undefined {
  try {
    return createHash('md5').update(text).digest('hex');
  } catch {
    return undefined;
  }
}
