import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ConfigurationDraft, readStatements } from '@holdfast/formats';
import { bootCluster, InMemoryWorld } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';
import { showStatus } from '../../packages/libraries/admin/src/status/show-status.ts';
import { ROOT } from './source-files.ts';

test('the configuration in the README produces the status that the README shows', () => {
  const readme = readFileSync(join(ROOT, 'README.md'), 'utf8');
  const [, statements = ''] = /^```crm\n(.*?)^```/ms.exec(readme) ?? [];
  const [, shown] = /^\$ holdfast status\n(.*?)\n```/ms.exec(readme) ?? [];
  const draft = new ConfigurationDraft();
  draft.update(readStatements(statements));
  const world = new InMemoryWorld();
  bootCluster(world, ['n1', 'n2', 'n3']);
  world.configure('n1', draft.configuration());
  world.run(20_000);
  const status = world.host('n1').node?.status();
  expect(status && showStatus(status, {}).join('\n')).toBe(shown);
});
