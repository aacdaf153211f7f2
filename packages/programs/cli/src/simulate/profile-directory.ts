import { readdirSync } from 'node:fs';
import { escapeForTerminal, readTextFile } from '@holdfast/admin';
import { parseCib } from '@holdfast/formats';
import { computeTransition } from '@holdfast/policy-engine';

/** The timing of one CIB file. */
export interface ProfiledFile {
  readonly path: string;
  readonly seconds: number;
}

/**
 * Runs the policy engine `repeat` times on each XML file in a directory and returns the timings. As in Pacemaker, an
 * unreadable directory counts as empty and an unreadable file is skipped.
 */
export function profileDirectory(directory: string, repeat: number, nowSeconds: number): ProfiledFile[] {
  return listDocuments(directory).flatMap((path) => {
    try {
      const input = parseCib(readTextFile(path), { source: path });
      const startedMs = performance.now();
      for (let run = 0; run < repeat; run++)
        computeTransition(input, { nowSeconds, pacemakerCompatible: true });
      return [{ path, seconds: (performance.now() - startedMs) / 1000 }];
    } catch (error) {
      const problem = error instanceof Error ? error.message : String(error);
      process.stderr.write(escapeForTerminal(process.stderr, `${path}: ${problem}\n`));
      return [];
    }
  });
}

function listDocuments(directory: string): string[] {
  try {
    const names = readdirSync(directory).filter((name) => name.endsWith('.xml'));
    return names.sort().map((name) => `${directory}/${name}`);
  } catch {
    return [];
  }
}

/** Formats the timings as Pacemaker does. */
export function formatProfile(files: readonly ProfiledFile[]): string {
  return `Timings:\n${files.map(({ path, seconds }) => `  * Testing ${path} ... ${seconds.toFixed(2)} secs\n`).join('')}`;
}
