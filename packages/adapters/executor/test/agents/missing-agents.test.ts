// @module-tag system

import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { missingAgents } from '../../src/index.ts';

const root = mkdtempSync(join(tmpdir(), 'holdfast-agents-'));

function file(path: string, mode: number): void {
  mkdirSync(join(root, path, '..'), { recursive: true });
  writeFileSync(join(root, path), '#!/bin/sh\n', { mode });
}

test('agents of every class are looked up in the directories for that class', async () => {
  file('ocf/resource.d/acme/web', 0o755);
  file('ocf/resource.d/acme/notes', 0o644);
  file('init.d/old', 0o755);
  file('fence/fence_acme', 0o755);
  file('units/nginx.service', 0o644);
  file('units/pg@.service', 0o644);
  file('units/data.mount', 0o644);
  const directories = {
    ocfRoot: join(root, 'ocf'),
    lsbDirectory: join(root, 'init.d'),
    fenceDirectories: [join(root, 'fence')],
    systemctl: null,
    unitDirectories: [join(root, 'units')],
  };
  const installed = [
    'ocf:acme:web',
    'lsb:old',
    'service:old',
    'service:nginx',
    'systemd:nginx',
    'systemd:nginx.service',
    'systemd:pg@main',
    'systemd:data.mount',
    'stonith:fence_acme',
    'nagios:check_unknown',
  ];
  const missing = [
    'ocf:acme:wbe',
    'ocf:acme:notes',
    'ocf:../acme:web',
    'lsb:new',
    'service:apache',
    'systemd:ngin',
    'systemd:../units/nginx',
    'stonith:fence_acne',
  ];
  expect(await missingAgents([...installed, ...missing], directories)).toEqual(missing);
});

test('systemd decides which units exist, and the directories are searched only if it fails', async () => {
  const systemctl = join(root, 'systemctl');
  const script = `#!/bin/sh
shift 4
for unit; do
  case $unit in
    broken.service) exit 1 ;;
    quadlet.service | pg@main.service) printf 'LoadState=loaded\\nActiveState=inactive\\n\\n' ;;
    *) printf 'LoadState=not-found\\nActiveState=inactive\\n\\n' ;;
  esac
done
`;
  writeFileSync(systemctl, script, { mode: 0o755 });
  file('files/plain.service', 0o644);
  const host = { ocfRoot: root, lsbDirectory: root, systemctl, unitDirectories: [join(root, 'files')] };
  const agents = ['systemd:typo', 'systemd:quadlet', 'systemd:quad*', 'service:pg@main', 'systemd:pg@'];
  expect(await missingAgents(agents, host)).toEqual(['systemd:typo', 'systemd:quad*', 'systemd:pg@']);
  expect(await missingAgents(['systemd:broken', 'systemd:plain'], host)).toEqual(['systemd:broken']);
});
