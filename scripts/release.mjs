// Implements `npm run release`. Builds the directory that a web server serves: the manual and the signed packages.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { ARCHITECTURES } from './debian.mjs';
import { packageAll } from './package.mjs';
import { ROOT, runOrExit, say } from './setup.mjs';
import { buildSite } from './site/build-site.mjs';

/** @typedef {{ key: string, directory: string }} Release `key` is a fingerprint */

/** Each program, with the Debian package that has it. */
const TOOLS = {
  gpg: 'gnupg',
  'dpkg-deb': 'dpkg',
  'apt-ftparchive': 'apt-utils',
  rpmbuild: 'rpm',
  rpmsign: 'rpm',
  createrepo_c: 'createrepo-c',
};
const USAGE = 'usage: npm run release -- --key KEY [--out DIRECTORY]';

/** @type {(problem: string, code?: number) => never} */
function refuse(problem, code = 1) {
  say(problem);
  process.exit(code);
}

/**
 * Checks the arguments, the tools and the key before anything is built.
 * @param {string[]} args
 * @returns {Release}
 */
export function planRelease(args) {
  const { key, out } = optionsOf(args);
  if (!key || out === '') refuse(USAGE, 64);
  const missing = Object.entries(TOOLS).filter(([program]) => spawnSync(program, ['--version']).error);
  const packages = [...new Set(missing.map(([, name]) => name))].join(' ');
  if (packages) refuse(`programs are missing; on Debian, run: apt install ${packages}`);
  // npm runs its scripts in the root of the repository.
  const directory = out ? resolve(process.env.INIT_CWD ?? '.', out) : join(ROOT, 'dist/release');
  if (existsSync(directory)) refuse(`${directory} already exists; remove it, or name another with --out`);
  const listed = spawnSync('gpg', ['--with-colons', '--list-secret-keys', '--', key], {
    encoding: 'utf8',
  }).stdout;
  const [fingerprint, other] = [...listed.matchAll(/^sec:.*\nfpr:+(\w+):/gm)].map(([, each]) => each);
  if (!fingerprint) refuse(`gpg has no secret key "${key}"; list the keys with gpg --list-secret-keys`);
  if (other) refuse(`gpg has several secret keys that match "${key}"; give a fingerprint`);
  signature(fingerprint, '--detach-sign', '');
  try {
    mkdirSync(dirname(directory), { recursive: true });
  } catch (error) {
    refuse(`cannot create ${directory}: ${/** @type {Error} */ (error).message}`);
  }
  return { key: fingerprint, directory };
}

/** @param {string[]} args */
function optionsOf(args) {
  try {
    return parseArgs({ args, options: { key: { type: 'string' }, out: { type: 'string' } } }).values;
  } catch (error) {
    return refuse(`${/** @type {Error} */ (error).message}\n${USAGE}`, 64);
  }
}

/**
 * The directory appears only when it is complete.
 * @param {Release} release
 */
export async function buildRelease({ key, directory }) {
  const work = `${directory}.partial`;
  rmSync(work, { recursive: true, force: true });
  await buildSite([]);
  cpSync(join(ROOT, 'dist/site'), work, { recursive: true });
  const files = Object.keys(ARCHITECTURES)
    .flatMap((arch) => packageAll(arch))
    .map(({ path: built }) => {
      const place = built.endsWith('.deb') ? 'apt/pool' : built.endsWith('.rpm') ? 'rpm' : 'downloads';
      const path = join(place, basename(built));
      cpSync(built, join(work, path));
      // The unsigned file would be taken for the signed one.
      if (place === 'rpm') rmSync(built);
      return path;
    });
  say('signing');
  indexApt(join(work, 'apt'), key);
  indexDnf(
    join(work, 'rpm'),
    key,
    files.filter((path) => path.endsWith('.rpm')).map((path) => basename(path)),
  );
  // Signing has changed the RPMs, so the checksums come last.
  const sums = files
    .map(
      (path) =>
        `${createHash('sha256')
          .update(readFileSync(join(work, path)))
          .digest('hex')}  ${basename(path)}\n`,
    )
    .join('');
  write(join(work, 'downloads/SHA256SUMS'), sums);
  write(join(work, 'downloads/SHA256SUMS.asc'), signature(key, '--detach-sign', sums));
  write(join(work, 'holdfast.asc'), outputOf('gpg', ['--armor', '--export', key]));
  runOrExit('chmod', ['-R', 'u=rwX,go=rX', work]);
  renameSync(work, directory);
  process.stdout.write(`the release is in ${directory}, signed with ${key}\n`);
  if (/^## .*unreleased/m.test(readFileSync(join(ROOT, 'CHANGELOG.md'), 'utf8')))
    say('warning: the changelog calls this version unreleased');
  if (spawnSync('git', ['diff', '--quiet', 'HEAD'], { cwd: ROOT }).status === 1)
    say('warning: the release includes changes that are not committed');
}

/** @type {(cwd: string, key: string) => void} */
function indexApt(cwd, key) {
  const architectures = Object.values(ARCHITECTURES);
  for (const each of architectures) {
    const packages = outputOf('apt-ftparchive', ['--arch', each, 'packages', 'pool'], { cwd });
    write(join(cwd, `dists/stable/main/binary-${each}/Packages`), packages);
  }
  const fields = {
    Origin: 'Holdfast',
    Label: 'Holdfast',
    Suite: 'stable',
    Codename: 'stable',
    Components: 'main',
    Architectures: architectures.join(' '),
  };
  const options = Object.entries(fields).flatMap(([name, value]) => [
    '-o',
    `APT::FTPArchive::Release::${name}=${value}`,
  ]);
  const release = outputOf('apt-ftparchive', [...options, 'release', 'dists/stable'], { cwd });
  write(join(cwd, 'dists/stable/InRelease'), signature(key, '--clearsign', release));
}

/** @type {(cwd: string, key: string, packages: string[]) => void} */
function indexDnf(cwd, key, packages) {
  // Debian's rpm looks for gpg2.
  const gpg = outputOf('sh', ['-c', 'command -v gpg']).trim();
  const settings = [`__gpg ${gpg}`, `_gpg_name ${key}`, '_gpg_digest_algo sha256'];
  runOrExit('rpmsign', [...settings.flatMap((each) => ['--define', each]), '--addsign', ...packages], {
    cwd,
  });
  runOrExit('createrepo_c', ['--quiet', '--no-database', '--general-compress-type=gz', '.'], { cwd });
  const index = join(cwd, 'repodata/repomd.xml');
  write(`${index}.asc`, signature(key, '--detach-sign', readFileSync(index, 'utf8')));
}

/** @type {(key: string, mode: '--detach-sign' | '--clearsign', input: string) => string} */
function signature(key, mode, input) {
  return outputOf('gpg', ['--armor', '--digest-algo', 'SHA256', '--local-user', key, mode], { input });
}

/** @type {(program: string, args: string[], options?: { cwd?: string, input?: string }) => string} */
function outputOf(program, args, options = {}) {
  const { status, stdout, stderr } = spawnSync(program, args, { ...options, encoding: 'utf8' });
  if (status !== 0) refuse(`${program} ${args.join(' ')} failed:\n${stderr.trimEnd()}`);
  return stdout;
}

/** @type {(path: string, text: string) => void} */
function write(path, text) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
