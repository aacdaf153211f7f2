import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './paths.ts';
import { downloadCommand } from './private-network.ts';

const OUTPUT = join(ROOT, 'dist');

/** The files that `npm run package` writes. */
export interface BuiltPackage {
  readonly archive: string;
  /** Undefined if the Debian packaging tools are not installed. */
  readonly debian: string | undefined;
  /** Undefined if rpmbuild is not installed. */
  readonly rpm: string | undefined;
}

/** Runs `npm run package`, unless another test of the same run has already done so. */
export function buildPackage(arch: string = process.arch): BuiltPackage {
  const found = newest(arch);
  // The parent process is the test runner, so its start time is the start of this run.
  const beganMs = statSync(`/proc/${process.ppid}`).ctimeMs;
  if (found && statSync(found.archive).mtimeMs > beganMs) return found;
  return rebuildPackage(arch);
}

/** Runs `npm run package`. */
export function rebuildPackage(arch: string = process.arch): BuiltPackage {
  const env = { ...process.env, NODE_OPTIONS: '' };
  // The package for another architecture needs that architecture's Node.js from the registry.
  const command = downloadCommand(process.execPath, join(ROOT, 'scripts/run.mjs'), 'package', '--arch', arch);
  execFileSync(...command, { cwd: ROOT, env, stdio: 'pipe' });
  return newest(arch)!;
}

function newest(arch: string): BuiltPackage | undefined {
  const paths = (existsSync(OUTPUT) ? readdirSync(OUTPUT) : []).map((name) => join(OUTPUT, name));
  const ofKind = (ending: string) =>
    paths
      .filter((path) => path.endsWith(ending))
      .sort((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs)[0];
  const [debian, rpm] = arch === 'x64' ? ['amd64', 'x86_64'] : ['arm64', 'aarch64'];
  const archive = ofKind(`-${arch}.tar.gz`);
  return archive === undefined
    ? undefined
    : { archive, debian: ofKind(`_${debian}.deb`), rpm: ofKind(`.${rpm}.rpm`) };
}
