import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { lsbMetadata } from '../../src/tool/lsb-metadata.ts';

const HEADER = `### BEGIN INIT INFO
# Provides:          shop
# Short-Description: Sells <things>
# Description: The first line
#   and the second.
# Default-Start:     2 3
### END INIT INFO`;

test.each([
  [
    HEADER,
    [
      '>Sells &lt;things&gt;</shortdesc>',
      '>The first line and the second.</longdesc>',
      '<Default-Start>2 3<',
    ],
  ],
  ['', ['>shop</shortdesc>', '>shop</longdesc>', '<action name="status"']],
])('the metadata of an init script comes from its header, if it has one (%#)', (header, expected) => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-lsb-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'shop'), `#!/bin/sh\n${header}\n`);
  const metadata = lsbMetadata('shop', join(directory, 'shop'));
  for (const text of expected) expect(metadata).toContain(text);
});
