import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ConfigurationDraft, readConfiguration, readStatements } from '@holdfast/formats';
import type { AgentRun } from '@holdfast/ports';
import { expect, onTestFinished, test } from 'vitest';
import type { ProcedureContext } from '../../src/agents/invocation.ts';
import { withRedisGuard } from '../../src/redis/redis-guard.ts';

const ROOT = join(import.meta.dirname, '../../../../..');

/** Returns why the last primary, n1, does not start without its files. */
async function refusal(): Promise<string> {
  const rundir = mkdtempSync(join(tmpdir(), 'holdfast-redis-'));
  onTestFinished(() => rmSync(rundir, { recursive: true }));
  const config = join(rundir, 'redis.conf');
  writeFileSync(config, 'port 0\nappendonly yes\n');
  const run: AgentRun = {
    runId: 1,
    class: 'ocf',
    provider: 'heartbeat',
    type: 'redis',
    resource: 'cache',
    operation: 'start',
    intervalMs: 0,
    timeoutMs: 1000,
    attributes: { config, rundir },
  };
  const env = { OCF_RESKEY_CRM_meta_promoted_max: '1', OCF_RESKEY_CRM_meta_on_node: 'n1' };
  const answer = async (stdout: string) => ({ code: 0, stdout, stderr: '' });
  const context = {
    check: ({ args }: { args: readonly string[] }) => answer(args.includes('cache_REPL_INFO') ? 'n1' : ''),
    remainingMs: () => 1000,
  } as unknown as ProcedureContext;
  const { procedure } = withRedisGuard(run, { file: '', args: [], env, exitCode: (code) => code });
  return (await procedure?.(context))?.exitReason ?? '';
}

const page = (path: string) => async () => readFileSync(join(ROOT, path), 'utf8');

test.each([
  ['a refusal', refusal],
  ['the example', page('examples/redis/README.md')],
  ['the reference', page('docs/reference/databases.md')],
])("the command in %s changes the agent's own record of the last primary", async (_, read) => {
  const [, statement = ''] = /holdfast configure (property .*_REPL_INFO)=/.exec(await read()) ?? [];
  const draft = new ConfigurationDraft(
    readConfiguration('property deletion-protection=true\nproperty redis_replication: cache_REPL_INFO=n1'),
  );
  draft.update(readStatements(`${statement.replace('ID_', 'cache_')}=n2`));
  const records = draft
    .configuration()
    .options.flatMap(({ pairs }) => pairs.filter(({ name }) => name === 'cache_REPL_INFO'));
  expect(records.map(({ value }) => value)).toEqual(['n2']);
});
