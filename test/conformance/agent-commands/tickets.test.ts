// @module-tag system

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bootCluster, InMemoryWorld } from '@holdfast/in-memory-cluster';
import { beforeAll, describe, expect, test } from 'vitest';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { runPacemakerCommand } from '../../../packages/programs/cli/src/tool/run-pacemaker-command.ts';
import { ConfigurationDraft, formatCib, readStatements } from '../../../packages/shared/formats/src/index.ts';
import { errorText, readRecording, splitCommand } from './recorded-calls.ts';
import { viewOf } from './small-cluster-view.ts';

const CONFIGURATION = `
  property stonith-enabled=false
  primitive d1 ocf:pacemaker:Dummy
  primitive d2 ocf:pacemaker:Dummy
  rsc_ticket t-d1 ticketA: d1 loss-policy=stop
  rsc_ticket t-d2 ticketB: d2 loss-policy=fence`;

const world = new InMemoryWorld();

beforeAll(() => {
  bootCluster(world, ['n1', 'n2']);
  const draft = new ConfigurationDraft();
  draft.update(readStatements(CONFIGURATION, { source: 'test' }), 'create');
  world.configure('n1', draft.configuration());
  world.run(1000);
});

function call(member: string, command: string) {
  return runNormalized(command, (program, args) =>
    runProgram({ program, args, environment: {} }, viewOf(world, member)),
  );
}

async function runNormalized(
  command: string,
  answer: (program: string, args: readonly string[]) => ReturnType<typeof runProgram>,
) {
  const [program = '', ...args] = splitCommand(command).words;
  const { code, stdout, stderr } = await answer(program, args);
  const text = stdout
    .replace(/'\w{3} \w{3} [ \d]{2} [\d:]{8} \d{4}'/g, "'*'")
    .replace(/last-granted="\d+"/, 'last-granted="*"');
  return { command, code, stdout: text, stderr: errorText(stderr) };
}

describe('crm_ticket grants, shows and removes tickets as Pacemaker does', () => {
  const recorded = readRecording(fileURLToPath(new URL('./tickets.txt', import.meta.url)));

  test('in a cluster', async () => {
    // The recorded expiry time has passed, so a cluster would revoke the ticket, as booth does with Pacemaker.
    const postponed = (text: string) => text.replaceAll('1700000000', '4000000000');
    for (const { code, stderr, ...each } of recorded) {
      const [command, stdout] = [postponed(each.command), postponed(each.stdout)];
      expect(await call('n1', command)).toEqual({ command, code, stdout, stderr: errorText(stderr) });
    }
  });

  test('in a CIB file', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'holdfast-tickets-'));
    const file = join(directory, 'cib.xml');
    const { configuration } = viewOf(world, 'n1').configuration();
    writeFileSync(file, formatCib({ header: {}, configuration, status: { nodes: [], tickets: [] } }));
    try {
      for (const { command, code, stdout, stderr } of recorded)
        expect(
          await runNormalized(command, (program, args) => runPacemakerCommand(program, args, { file })),
        ).toEqual({
          command,
          code,
          stdout,
          stderr: errorText(stderr),
        });
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});

test('a resource that depends on a ticket runs only while the ticket is granted', async () => {
  const isRunning = async () =>
    (await viewOf(world, 'n2').status()).resources.some(({ id, role }) => id === 'd1' && role === 'Started');
  expect(await isRunning()).toBe(false);
  await call('n2', 'crm_ticket -t ticketA -g -f');
  world.run(2000);
  expect(await isRunning()).toBe(true);
  expect((await call('n1', 'crm_ticket -t ticketA -G granted')).stdout).toBe('true\n');
  await call('n1', 'crm_ticket -t ticketA -s');
  world.run(2000);
  expect(await isRunning()).toBe(false);
});
