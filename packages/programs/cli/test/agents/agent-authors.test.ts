import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { runById } from '../run-by-id.ts';
import type { Outcome } from '../run-command.ts';

const directory = mkdtempSync(join(tmpdir(), 'agent-authors-'));
const flag = join(directory, 'flag');

afterAll(() => rmSync(directory, { recursive: true, force: true }));
afterEach(() => {
  rmSync(flag, { force: true });
  process.exitCode = 0;
});

const METADATA = `<resource-agent name="flag" version="1.0"><version>1.1</version>
<longdesc lang="en">A | file.</longdesc><shortdesc lang="en">A file</shortdesc>
<parameters><parameter name="path" required="1"><longdesc lang="en">Where</longdesc><shortdesc lang="en">Where</shortdesc>
<content type="string"/></parameter></parameters>
<actions><action name="start" timeout="5s"/><action name="stop" timeout="5s"/>
<action name="monitor" timeout="5s" interval="10s"/><action name="meta-data" timeout="5s"/></actions></resource-agent>`;

/** Writes a shell script agent and returns its path. `actions` overrides individual actions. */
function agent(name: string, actions: Readonly<Record<string, string>> = {}): string {
  const all = {
    'meta-data': `cat <<'END'\n${METADATA}\nEND`,
    start: '[ -n "$OCF_RESKEY_path" ] || exit 6; crm_master -v 10; touch "$OCF_RESKEY_path"',
    stop: 'rm -f "$OCF_RESKEY_path"',
    monitor: '[ -e "$OCF_RESKEY_path" ] || exit 7',
    '*': 'exit 3',
    ...actions,
  };
  const cases = Object.entries(all).map(([action, text]) => `${action}) ${text}\n;;`);
  const path = join(directory, name);
  writeFileSync(path, `#!/bin/sh\ncase "$1" in\n${cases.join('\n')}\nesac\n`, { mode: 0o755 });
  return path;
}

const runAgentTest = (...words: string[]): Promise<Outcome> => runById('agent:test', words);

test('an OCF-compliant agent in any language passes and leaves nothing behind', async () => {
  const { out, code } = await runAgentTest(agent('good'), `path=${flag}`);
  expect(out).toContain(' 0 failed');
  expect(out).not.toContain('FAILED');
  expect(code).toBe(0);
  expect(existsSync(flag)).toBe(false);
});

test("reports each violated OCF rule with the expected result and the agent's exit reason", async () => {
  const broken = {
    start:
      '[ -e "$OCF_RESKEY_path" ] && { echo ocf-exit-reason:it is there >&2; exit 1; }; touch "$OCF_RESKEY_path"',
    '*': 'exit 0',
  };
  const { out, code } = await runAgentTest(agent('broken', broken), `path=${flag}`, '--quiet');
  expect(out).toContain(
    'an unknown action returns "not implemented": no-such-action exited with 0 (ok), expected 3',
  );
  expect(out).toContain(
    'start succeeds when already running: start exited with 1 (error), expected 0 (ok): it is there',
  );
  expect(code).toBe(1);
  expect(existsSync(flag)).toBe(false);
});

test('leaves an already running resource alone, and reports misspelt parameters', async () => {
  writeFileSync(flag, '');
  expect((await runAgentTest(agent('good'), `path=${flag}`)).err).toContain(
    'is already running on this host',
  );
  expect(existsSync(flag)).toBe(true);
  expect((await runAgentTest(agent('good'), `pth=${flag}`)).err).toContain(
    'unknown parameter pth (available: path)',
  );
  expect((await runAgentTest(join(directory, 'missing'))).out).toContain(
    'does not exist or is not executable',
  );
});

test("generates Markdown documentation from the agent's metadata", async () => {
  const { out } = await runById('agent:docs', [agent('good'), '--provider', 'acme']);
  expect(out).toContain('# ocf:acme:good\n\nA \\| file.\n');
  expect(out).toContain('| `path` (required) | Where |');
  expect(out).toContain(
    'primitive NAME ocf:acme:good \\\n  params path=... \\\n  op monitor interval=10s timeout=5s',
  );
});

test('the documentation contains no temporary directory, and a missing agent is reported', async () => {
  const state = METADATA.replace(
    '<content type="string"/>',
    '<content type="string" default="$HA_RSCTMP/x"/>',
  );
  const path = agent('stateful', { 'meta-data': `cat <<END\n${state}\nEND` });
  expect((await runById('agent:docs', [path])).out).toContain('`$HA_RSCTMP/x`');
  expect((await runById('agent:docs', [join(directory, 'missing')])).err).toContain(
    'does not exist or is not executable',
  );
});
