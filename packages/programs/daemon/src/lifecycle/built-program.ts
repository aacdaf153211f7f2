import { fileURLToPath } from 'node:url';

/** The directory `packages`, from this source file or from the daemon's bundle. */
const PACKAGES = new URL(import.meta.url.endsWith('.ts') ? '../../../../' : '../../../', import.meta.url);

/** Returns the path of a file in the bundle of another program. */
export function builtProgram(program: 'cli' | 'dashboard', file: string): string {
  return fileURLToPath(new URL(`${program}/dist/bundle/${file}`, PACKAGES));
}
