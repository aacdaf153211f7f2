// Fetches the platform-specific npm packages needed to package for another CPU architecture.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, runOrExit, say } from './setup.mjs';

/**
 * The name of each part's package on a platform. The lock file has them all, but npm installs only those for this host.
 * @type {Record<'node' | 'koffi', (platform: string) => string>}
 */
const PARTS = {
  node: (platform) => `node-${platform}`,
  koffi: (platform) => `@koromix/koffi-${platform}`,
};

/**
 * Downloads the packages into dist/parts-PLATFORM, unless they are already there.
 * @param {string} platform for example `linux-arm64`
 * @returns the directory of each package, keyed as in `PARTS`
 */
export function foreignParts(platform) {
  /** @type {Record<string, string>} */
  const directories = {};
  const { packages } = JSON.parse(readFileSync(join(ROOT, 'package-lock.json'), 'utf8'));
  for (const [name, foreignName] of Object.entries(PARTS)) {
    const { version, integrity } = packages[`node_modules/${foreignName(platform)}`];
    const directory = join(ROOT, `dist/parts-${platform}`, `${name}-${version}`);
    directories[name] = directory;
    const archive = join(directory, 'part.tgz');
    // The archive is deleted last, so its presence means that extraction was interrupted.
    if (existsSync(join(directory, 'package.json')) && !existsSync(archive)) continue;
    say(`fetching ${foreignName(platform)} ${version}`);
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory, { recursive: true });
    const packed = [
      'pack',
      `${foreignName(platform)}@${version}`,
      '--silent',
      '--pack-destination',
      directory,
    ];
    runOrExit('npm', packed, { stdio: 'ignore' });
    runOrExit('sh', [
      '-c',
      `mv "$0"/*.tgz "$1" && tar -xzf "$1" -C "$0" --strip-components 1`,
      directory,
      archive,
    ]);
    verifyLocked(archive, foreignName(platform), integrity);
    rmSync(archive);
  }
  return /** @type {Record<keyof typeof PARTS, string>} */ (directories);
}

/**
 * Exits unless an archive is the one in the lock file, which `npm pack` does not read.
 * @param {string} archive
 * @param {string} name
 * @param {string} integrity
 */
function verifyLocked(archive, name, integrity) {
  const found = `sha512-${createHash('sha512').update(readFileSync(archive)).digest('base64')}`;
  if (found === integrity) return;
  say(`the download of ${name} does not have the checksum in package-lock.json`);
  process.exit(1);
}
