import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { BALANCERS } from './balancers.ts';

const KEEPALIVED = '/usr/sbin/keepalived';
const canRun = existsSync(KEEPALIVED) && process.getuid?.() === 0;
if (!canRun) console.log('skipped: what keepalived says of the examples needs keepalived and root');

/** Creates the interfaces that the files use, in a private network namespace, and prints `CODE FILE` per file. */
const SCRIPT = `ip link add eth0 type veth peer name eth1; ip link set eth0 up; ip link set eth1 up
for file in "$@"; do timeout 20 ${KEEPALIVED} -t -f "$file" >&2; echo "$? $file"; done`;

test.skipIf(!canRun)(
  'keepalived itself accepts the load balancer samples',
  () => {
    const directory = mkdtempSync(join(tmpdir(), 'keepalived-'));
    try {
      const files = BALANCERS.flatMap(({ hosts }, at) =>
        Object.entries(hosts).map(([name, text]) => {
          const file = join(directory, `${at + 1}-${name}.conf`);
          writeFileSync(file, text);
          return file;
        }),
      );
      const args = ['-n', 'sh', '-c', SCRIPT, 'sh', ...files];
      const output = execFileSync('unshare', args, {
        encoding: 'utf8',
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      expect(output.trim().split('\n')).toEqual(files.map((file) => `0 ${file}`));
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  },
  60_000,
);
