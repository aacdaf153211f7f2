// @module-tag system

import { mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { AgentDescriptions } from '../../src/agents/agent-descriptions.ts';
import type { AgentLocator } from '../../src/agents/agent-locator.ts';
import { createHostExecutor, type HostExecutor } from '../../src/index.ts';
import type { SpawnerClient } from '../../src/spawner/spawner-client.ts';

let directory = '';
let executor: HostExecutor;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'described-'));
  for (const each of ['ocf/acme', 'fence', 'root/lib/heartbeat'])
    mkdirSync(join(directory, each), { recursive: true });
  executor = createHostExecutor({
    logger: { log: () => undefined },
    ocfRoot: join(directory, 'root'),
    ocfDirectories: [join(directory, 'ocf')],
    fenceDirectories: [join(directory, 'fence')],
    runFolder: join(directory, 'run'),
    systemctl: null,
  });
  await executor.agentRunner.start(() => undefined);
});

afterEach(async () => {
  await executor.agentRunner.stop();
  rmSync(directory, { recursive: true, force: true });
});

function program(path: string, text: string): void {
  writeFileSync(join(directory, path), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
}

const DOCUMENT = '<resource-agent name="web"></resource-agent>';

test('caches the metadata of an agent until its file changes', async () => {
  program('ocf/acme/web', `echo asked >> ${directory}/asked; echo '${DOCUMENT}'`);
  const { descriptions } = executor;
  const expected = {
    agent: 'ocf:acme:web',
    metadata: `${DOCUMENT}\n`,
    reads: [],
  };
  expect(await descriptions.describe(['ocf:acme:web', 'ocf:acme:none', 'systemd:nginx'])).toEqual([expected]);
  expect(await descriptions.describe(['ocf:acme:web'])).toEqual([expected]);
  expect(readFileSync(join(directory, 'asked'), 'utf8')).toBe('asked\n');
  utimesSync(join(directory, 'ocf/acme/web'), 1, 1);
  await descriptions.describe(['ocf:acme:web']);
  expect(readFileSync(join(directory, 'asked'), 'utf8')).toBe('asked\nasked\n');
});

test('lists the parameters and actions that an agent or its library uses without declaring them', async () => {
  writeFileSync(join(directory, 'root/lib/heartbeat/db.sh'), ': ${OCF_RESKEY_socket=/run/db}\n');
  program(
    'ocf/acme/db',
    `[ "$1" = meta-data ] && { echo '${DOCUMENT}'; exit; }
. \${OCF_FUNCTIONS_DIR}/db.sh
: \${OCF_RESKEY_port=\${OCF_RESKEY_port_default}} $OCF_RESKEY_CRM_meta_interval
case "$1" in
  start) ;;
  notify) ;;
  promote|demote) ;;
esac`,
  );
  const [db] = await executor.descriptions.describe(['ocf:acme:db']);
  expect(db?.reads).toEqual(['demote', 'notify', 'port', 'promote', 'socket']);
});

test('gets the metadata of a fence agent that reads its action only from standard input', async () => {
  program(
    'fence/fence_acme',
    `[ $# = 0 ] || exit 1; read action; [ "$action" = action=metadata ] && echo '${DOCUMENT}'`,
  );
  program('fence/fence_mute', 'exit 1');
  const [acme, mute] = await executor.descriptions.describe(['stonith:fence_acme', 'stonith:fence_mute']);
  expect([acme?.metadata, mute?.metadata]).toEqual([expect.stringContaining('resource-agent'), null]);
});

test('treats an agent whose file disappears during an upgrade as not installed', async () => {
  const locator = { ocf: () => join(directory, 'gone') } as unknown as AgentLocator;
  const spawner = {} as SpawnerClient;
  const descriptions = new AgentDescriptions({ spawner, locator, ocfRoot: directory, fenceDirectories: [] });
  expect(await descriptions.describe(['ocf:acme:web'])).toEqual([]);
});
