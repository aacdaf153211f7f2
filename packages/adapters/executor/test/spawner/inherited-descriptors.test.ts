import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const MODULE = fileURLToPath(new URL('../../src/spawner/inherited-descriptors.ts', import.meta.url));
const PROGRAM = `
import { closeInheritedDescriptors } from '${MODULE}';
closeInheritedDescriptors();
const left = closeInheritedDescriptors();
const { execFileSync } = await import('node:child_process');
// ls lists its own descriptors, among them the directory that it is reading.
const listed = execFileSync('ls', ['-l', '/proc/self/fd'], { encoding: 'utf8' }).split('\\n');
const given = listed.filter((line) => line.includes(' -> ') && !line.includes(' -> /proc/')).length;
console.log(JSON.stringify({ left, given }));
`;

test.runIf(existsSync('/proc/self/fdinfo') && existsSync('/bin/bash'))(
  'closes all inherited files and pipes despite gaps in their numbers, and passes only stdio to children',
  () => {
    // Node sets close-on-exec on inherited descriptors itself, but only up to the first gap above 15.
    const open = 'exec 3</etc/passwd 9< <(sleep 1) 16</etc/passwd 40</etc/passwd 200< <(sleep 1)';
    const script = `${open}; exec "$0" --input-type=module -e "$1"`;
    const output = execFileSync('/bin/bash', ['-c', script, process.execPath, PROGRAM], { encoding: 'utf8' });
    expect(JSON.parse(output)).toEqual({ left: [], given: 3 });
  },
);
