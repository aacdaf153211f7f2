/** Implements `npm run test:versions`. The arguments select systems and subjects by name. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { say } from '../../scripts/setup.mjs';
import { beginRun } from '../../scripts/test-log.mjs';
import { VITEST } from '../../scripts/test-phases.mjs';
import { SUBJECTS, SYSTEMS, type System } from '../../scripts/test-systems.mjs';
import { buildDebianRoot, debianRoot, PACKAGES } from '../harness/containers/debian-root.ts';
import { ROOT } from '../harness/paths.ts';

/** What the harness and the build of the package need in a root file system. */
const TOOLS = `${PACKAGES},git,curl,ca-certificates,iputils-ping,iptables,nftables,libatomic1,util-linux-extra`;

/**
 * Runs a command in a root file system that shares the checkout and /tmp with this host. It is to run in a mount
 * namespace of its own. After a mere chroot, the tests could not give their containers a root.
 */
const ENTER = `set -e
root=$1 checkout=$2; shift 2
mount --bind "$root" "$root"
cd "$root"
mkdir -p ".$checkout" mnt/host
for directory in /proc /sys /dev /tmp; do mount --rbind $directory .$directory; done
mount --bind "$checkout" ".$checkout"
mount -t tmpfs -o mode=755 tmpfs run
pivot_root . mnt/host
umount -l /mnt/host
cd "$checkout"
exec "$@"`;

/** Installs a system unless it exists, and returns a function that runs a command on it. */
function install(name: string, { debian, conda, environment }: System) {
  const env = { ...process.env, ...environment };
  if (conda) {
    // The tests run the servers as unprivileged users, who may be unable to enter the checkout.
    const prefix = `/tmp/holdfast-${name}`;
    const create = ['create', '-y', '-q', '-p', prefix, '-c', 'conda-forge', ...conda.packages];
    if (!existsSync(`${prefix}/bin`)) execFileSync('micromamba', create, { stdio: 'inherit' });
    env[conda.variable] = `${prefix}/bin`;
  }
  const root = `versions-${name}`;
  if (debian) buildDebianRoot(debian.release, `${TOOLS},${debian.packages}`, root);
  const enter = debian ? ['unshare', '--mount', 'sh', '-c', ENTER, 'enter', debianRoot(root), ROOT] : [];
  return (command: readonly string[], stdout: 'pipe' | 'inherit') =>
    spawnSync('env', [...enter, ...command], {
      cwd: ROOT,
      env,
      encoding: 'utf8',
      stdio: ['ignore', stdout, 'inherit'],
    });
}

/** Tests a subject on a system, and logs the result. Returns whether it has passed. */
function test(system: string, subject: string, run: ReturnType<typeof install>): boolean {
  const { tests, programs } = SUBJECTS[subject]!;
  const outputOf = (script: string) => run(['sh', '-c', script], 'pipe').stdout.trim();
  const platform = outputOf('. /etc/os-release; echo "$PRETTY_NAME"');
  const versions = Object.entries(programs).map(
    ([name, script]) => `${name} ${/\d+(\.\d+)+|\d{3,}/.exec(outputOf(script))?.[0] ?? 'missing'}`,
  );
  say(`tests: ${subject} on ${platform} with ${versions.join(' and ')}`);
  const log = beginRun();
  const folder = mkdtempSync('/tmp/holdfast-test-');
  const report = join(folder, 'report.json');
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${report}`];
  const { status } = run([process.execPath, VITEST, 'run', ...tests, ...reporters], 'inherit');
  const passed: number = existsSync(report) ? JSON.parse(readFileSync(report, 'utf8')).numPassedTests : 0;
  rmSync(folder, { recursive: true });
  // Tests that lack a program are skipped, and vitest then succeeds.
  const hasPassed = status === 0 && passed > 0;
  log({ system, subject, platform, versions, passed, hasPassed });
  return hasPassed;
}

const words = process.argv.slice(2);
const names = [...Object.keys(SYSTEMS), ...Object.keys(SUBJECTS)];
const isSelected = (name: string, among: object) =>
  words.includes(name) || !words.some((each) => each in among);
const selection = Object.entries(SYSTEMS).flatMap(([name, system]) => {
  const subjects = system.subjects.filter((subject) => isSelected(subject, SUBJECTS));
  return isSelected(name, SYSTEMS) && subjects.length > 0 ? { name, system, subjects } : [];
});
if (selection.length === 0 || !words.every((word) => names.includes(word))) {
  say(`no test matches "${words.join(' ')}"; the systems and subjects are ${names.join(', ')}`);
  process.exit(64);
}
const failures = selection.flatMap(({ name, system, subjects }) => {
  say(`preparing ${name}`);
  const run = install(name, system);
  return subjects.filter((subject) => !test(name, subject, run)).map((subject) => `${name} ${subject}`);
});
for (const failure of failures) say(`failed: ${failure}`);
process.exitCode = failures.length > 0 ? 1 : 0;
