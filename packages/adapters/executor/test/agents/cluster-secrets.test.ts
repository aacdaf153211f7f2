import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readConfiguration } from '@holdfast/formats';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { TestExecutor } from './test-executor.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-cluster-secrets-'));
const at = (name: string) => join(directory, name);

/** An agent that prints the file `said` and fails. */
const AGENT = `#!/bin/sh
[ "$1" != meta-data ] ||
  exec echo '<resource-agent name="say"><parameters><parameter name="vault" private="1"/></parameters></resource-agent>'
cat ${at('said')}
echo "ocf-exit-reason:$(cat ${at('said')})" >&2
exit 1
`;

const configuration = readConfiguration(`
primitive db ocf:test:other params password=configured vault=marked-private user=visible
primitive power stonith:fence_x params passwd=secret:file:${at('key')}
primitive postgres ocf:test:other params password=postgres
alert chat slack to "https://chat.example/hook-path"
`);
const host = new TestExecutor({
  ocfDirectories: [directory],
  runFolder: at('run'),
  applied: () => configuration,
});

beforeAll(() => {
  mkdirSync(at('test'));
  for (const name of ['say', 'other']) writeFileSync(at(`test/${name}`), AGENT, { mode: 0o755 });
  writeFileSync(at('key'), 'from-a-file\n');
  return host.start();
});

afterAll(async () => {
  await host.stop();
  rmSync(directory, { recursive: true, force: true });
});

test("an agent's messages lose the secrets of all other objects, and what looks like a secret", async () => {
  const said =
    'configured marked-private from-a-file hook-path pg://a:in-url@db password=named visible postgres';
  const masked = '****** ****** ****** ****** pg://a:******@db password=****** visible postgres';
  writeFileSync(at('said'), said);
  expect(await host.run('ocf:test:say', 'start', { isWatched: true })).toMatchObject({
    exitReason: masked,
    errorOutput: `ocf-exit-reason:${masked}`,
    // The cluster parses standard output, so another resource's password must not alter it.
    output: said,
  });
  expect(host.log.at(-1)?.message).toContain(masked);
});
