import { readFileSync } from 'node:fs';
import { exitOnBrokenPipe } from '../command/broken-pipe.ts';
import { runCrmSimulate } from './crm-simulate-program.ts';

/** Entry point of `crm_simulate`. It is a separate bundle, which starts in half the time of the full CLI. */
export async function quickCrmSimulate(argv: readonly string[]): Promise<void> {
  exitOnBrokenPipe();
  await runCrmSimulate(argv, ownVersion);
}

/** Reads the package version. The relative path is the same from the bundle and from this source file. */
function ownVersion(): string {
  const text = readFileSync(new URL('../../package.json', import.meta.url), 'utf8');
  return (JSON.parse(text) as { version: string }).version;
}
