import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { enabledAgents } from '../../src/index.ts';

function systemctlPrinting(output: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-units-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'systemctl'), `#!/bin/sh\nprintf '${output}'\n`, { mode: 0o755 });
  return join(directory, 'systemctl');
}

const AGENTS = ['systemd:absent', 'ocf:acme:web', 'service:nginx', 'systemd:redis'];

test('only units that start at boot are enabled', async () => {
  const shown = ['LoadState=not-found', 'LoadState=loaded\nUnitFileState=enabled', 'UnitFileState=disabled'];
  expect(await enabledAgents(AGENTS, systemctlPrinting(shown.join('\n\n')))).toEqual(['service:nginx']);
});

test('no answer from systemd means unknown', async () => {
  expect(await enabledAgents(AGENTS, systemctlPrinting(''))).toBeUndefined();
});
