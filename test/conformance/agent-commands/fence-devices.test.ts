import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { TestExecutor } from '../../../packages/adapters/executor/test/agents/test-executor.ts';
import type { Cluster } from '../../../packages/compat/pacemaker-tools/src/cluster.ts';
import { FenceQueryRunner } from '../../../packages/compat/pacemaker-tools/src/fencing/fence-query-runner.ts';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { ConfigurationDraft, readStatements } from '../../../packages/shared/formats/src/index.ts';
import { EMPTY_REVISIONED_CONFIGURATION } from '../../../packages/shared/model/src/index.ts';
import { errorText, readRecording, splitCommand } from './recorded-calls.ts';

const CONFIGURATION = `
  primitive pdu stonith:fence_dummy params ip=x
  primitive power stonith:fence_dummy params ip=x pcmk_host_list=n1
  primitive broken stonith:fence_dummy params ip=bad pcmk_host_list=n5`;

/** The fence agent that the recording was made with. */
const AGENT = `#!/bin/sh
while read -r line; do case $line in action=*) action=\${line#*=} ;; ip=bad) bad=1 ;; esac; done
case $action in
list) echo "n1,"; echo "n2,alias" ;;
monitor|validate-all) [ -z "$bad" ] || { echo "Unable to connect" >&2; exit 1; } ;;
*) exit 1 ;;
esac
`;

const directory = mkdtempSync(join(tmpdir(), 'holdfast-devices-'));
const host = new TestExecutor({ fenceDirectories: [directory], systemctl: null });
const fences = new FenceQueryRunner(host.executor.fenceRunner);
const seenByNode: unknown[] = [];
let cluster: Cluster;

beforeAll(async () => {
  writeFileSync(join(directory, 'fence_dummy'), AGENT, { mode: 0o755 });
  await host.start();
  await fences.start((result) => seenByNode.push(result));
  const draft = new ConfigurationDraft();
  draft.update(readStatements(CONFIGURATION, { source: 'test' }), 'create');
  const configuration = { ...EMPTY_REVISIONED_CONFIGURATION, configuration: draft.configuration() };
  cluster = {
    self: 'n1',
    nodes: () => [{ name: 'n1', online: true }],
    configuration: () => configuration,
    queryFenceAgent: (question) => fences.query(question),
  } as Partial<Cluster> as Cluster;
});

afterAll(async () => {
  await fences.stop();
  await host.stop();
  rmSync(directory, { recursive: true, force: true });
});

function call(line: string) {
  const [program = '', ...args] = splitCommand(line).words;
  return runProgram({ program, args, environment: {} }, cluster);
}

const RECORDING = fileURLToPath(new URL('./fence-devices.txt', import.meta.url));

/** Sorts the lines, because Pacemaker lists devices in no particular order. */
function sorted(text: string): string[] {
  return text.split('\n').toSorted();
}

test.each(readRecording(RECORDING))('$command', async ({ command, code, stdout, stderr }) => {
  const answer = await call(command);
  const known = answer.stdout.replace(/^ *(broken|<item name="device">broken<\/item>)\n/m, '');
  const normalized =
    known === answer.stdout ? known : known.replace('3 fence', '2 fence').replace('"3"', '"2"');
  expect(sorted(normalized)).toEqual(sorted(stdout));
  expect(answer.code).toBe(code);
  if (stderr !== '') expect(errorText(answer.stderr)).toBe(errorText(stderr));
});

test('reports an unresponsive device with the error message of its agent', async () => {
  const { code, stderr } = await call('stonith_admin --query broken');
  expect(code).toBe(1);
  expect(stderr).toBe('stonith_admin: Could not query fence device broken: Unable to connect\n');
});

test('refuses to register a device, because devices come from the configuration', async () => {
  expect(await call('stonith_admin -R new -a fence_dummy')).toMatchObject({ code: 3, stdout: '' });
  expect(seenByNode).toEqual([]);
});
