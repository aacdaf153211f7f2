import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseCib, printConfiguration } from '@holdfast/formats';

const PRINTER = join(import.meta.dirname, 'show-documents.py');

/** A CIB object that the installed crmsh and Holdfast print differently. */
export interface ShownObject {
  readonly file: string;
  readonly theirs: string;
}

/** Compares the statements that crmsh and Holdfast print for every CIB in a directory. */
export function differentShown(directory: string): {
  readonly objects: number;
  readonly different: ShownObject[];
} {
  const files = readdirSync(directory)
    .filter((each) => each.endsWith('.xml'))
    .map((each) => join(directory, each));
  const { status, stdout, stderr } = spawnSync('/usr/bin/python3', [PRINTER], {
    input: JSON.stringify(files),
    encoding: 'utf8',
    maxBuffer: 1 << 28,
  });
  if (status !== 0) throw new Error(stderr);
  const texts = JSON.parse(stdout) as readonly (string | null)[];
  const different: ShownObject[] = [];
  let objects = 0;
  for (const [at, text] of texts.entries()) {
    const file = files[at];
    if (text === null || file === undefined) continue;
    const { configuration } = parseCib(readFileSync(file, 'utf8'));
    const ours = new Set(statements(printConfiguration(configuration)));
    const theirs = statements(text);
    objects += theirs.length;
    different.push(...theirs.filter((each) => !ours.has(each)).map((each) => ({ file, theirs: each })));
  }
  return { objects, different };
}

/** Returns one line per statement, normalized to the syntax of newer crmsh versions. */
function statements(text: string): string[] {
  return text
    .replace(/ *\\\n\s*/g, ' ')
    .split('\n')
    .map((line) =>
      line
        .replace(/\s+/g, ' ')
        .replace(/\bstonith-(?=enabled|timeout|action|watchdog-timeout|max-attempts)/g, 'fencing-')
        .replace(/\bmaster-(?=max|node-max)/g, 'promoted-')
        .replace(/\bMaster\b/g, 'Promoted')
        .replace(/\bSlave\b/g, 'Unpromoted')
        .replace(/ interval=0s?(?= |$)/g, ' interval=0s')
        .replace(/string:(?=eq|ne)/g, '')
        .replace(/:(normal|member)(?= |$)/, '')
        .trim(),
    )
    .filter((line) => line !== '' && line !== 'fencing_topology' && !line.startsWith('#'));
}
