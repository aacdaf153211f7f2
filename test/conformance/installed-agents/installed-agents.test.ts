import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { agentTable } from './agent-table.ts';
import { installedAgents } from './installed-agents.ts';

const DOCUMENT = fileURLToPath(new URL('../../../docs/reference/installed-agents.md', import.meta.url));
const PACKAGES = ['resource-agents', 'pacemaker-resource-agents', 'resource-agents-paf'];

const LIST = new Intl.ListFormat('en');

const rewrite = process.env.HOLDFAST_REWRITE === '1';
const versions = installedVersions();
const reason =
  versions === undefined
    ? `${LIST.format(PACKAGES)} are not all installed`
    : spawnSync('unshare', ['--net', 'true']).status !== 0
      ? 'root is needed to query agents in a network namespace'
      : rewrite || readFileSync(DOCUMENT, 'utf8').includes(versions)
        ? undefined
        : `the document is about other versions than ${versions}`;
if (reason) console.warn(`agents of Debian: skipped, ${reason}`);

function installedVersions(): string | undefined {
  const query = spawnSync('dpkg-query', ['-W', '-f', '${Package} ${Version}\n', ...PACKAGES], {
    encoding: 'utf8',
  });
  return query.status === 0 ? LIST.format(query.stdout.trim().split('\n')) : undefined;
}

describe.skipIf(reason)("Debian's resource agents", () => {
  const agents = reason ? [] : installedAgents([...PACKAGES, 'pacemaker']);

  test('all have metadata that can be parsed', () => {
    expect(agents.length).toBeGreaterThan(100);
    expect(agents.filter(({ metadata }) => !metadata).map(({ name }) => name)).toEqual([]);
  });

  test('match the table in docs/reference/installed-agents.md', () => {
    const wanted = agentTable(agents, versions ?? '');
    if (rewrite) writeFileSync(DOCUMENT, wanted);
    expect(readFileSync(DOCUMENT, 'utf8'), 'write it anew with HOLDFAST_REWRITE=1').toBe(wanted);
  });
});
