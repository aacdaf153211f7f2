// @module-tag system

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { needsUnfencing, parseAgentMetadata } from '@holdfast/formats';
import type { FenceResult, FenceRun } from '@holdfast/ports';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { listsTarget } from '../../src/fencing/fence-agent-capabilities.ts';
import { fenceInput } from '../../src/fencing/fence-input.ts';
import { createHostExecutor, type HostExecutor } from '../../src/index.ts';

let directory = '';
let executor: HostExecutor;
let nextRunId = 1;
const waiting = new Map<number, (result: FenceResult) => void>();

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'fence-'));
  executor = createHostExecutor({ logger: { log: () => {} }, fenceDirectories: [directory, '/usr/sbin'] });
  await executor.fenceRunner.start((result) => waiting.get(result.runId)?.(result));
});

afterEach(async () => {
  await executor.fenceRunner.stop();
  rmSync(directory, { recursive: true, force: true });
});

function submit(more: Partial<FenceRun> & { agent: string; action: string }): {
  runId: number;
  result: Promise<FenceResult>;
} {
  const runId = nextRunId;
  nextRunId += 1;
  const result = new Promise<FenceResult>((resolve) => waiting.set(runId, resolve));
  executor.fenceRunner.run({ runId, parameters: {}, timeoutMs: 10_000, ...more });
  return { runId, result };
}

const run = (more: Partial<FenceRun> & { agent: string; action: string }) => submit(more).result;

/** Writes a fence agent that declares the given parameters and saves its standard input to a file. */
function agent(
  name: string,
  parameters: readonly string[],
  act = 'exit 0',
  { byArgument = true, actions = ['off'] } = {},
): void {
  const elements = parameters.map((each) => `<parameter name='${each}'/>`).join('');
  const known = actions.map((each) => `<action name='${each}'/>`).join('');
  const metadata =
    `<resource-agent name='${name}'><parameters>${elements}</parameters>` +
    `<actions>${known}</actions></resource-agent>`;
  const describeItself = `echo "${metadata}"; echo metadata >> ${directory}/asked; exit 0`;
  writeFileSync(
    join(directory, name),
    `#!/bin/sh
input=$(cat)
case "$*$input" in
  "-o metadata"*) ${byArgument ? describeItself : 'exit 1'};;
  *action=metadata*) ${describeItself};;
esac
echo "$input" > ${directory}/input
${act}
`,
    { mode: 0o755 },
  );
}

const input = () => readFileSync(join(directory, 'input'), 'utf8').trim().split('\n');

describe.each(['list', 'status'] as const)('the %s query before an action', (targetCheck) => {
  const off = { agent: 'fence_x', action: 'off', target: 'n2', targetCheck };
  const answering = (how: string) =>
    agent('fence_x', ['port'], `case "$input" in *action=off*) exit 0;; esac; ${how}`, {
      actions: ['off', 'list'],
    });

  test('has its own timeout', async () => {
    answering('exec sleep 5');
    expect(await run({ ...off, checkTimeoutMs: 100 })).toMatchObject({ timedOut: true });
    expect(input()).toContain(`action=${targetCheck}`);
  });

  test.each([
    [1, undefined],
    [2, 0],
  ])('with %i attempts, gives the action the result %s', async (checkAttempts, rcCode) => {
    answering(`mkdir ${directory}/once && exit 1; echo n2`);
    expect((await run({ ...off, checkAttempts })).rcCode).toBe(rcCode);
  });
});

describe('fence_sbd', () => {
  test('fails its monitor if no sbd on this host reads the disk', async () => {
    agent('fence_sbd', ['plug']);
    const parameters = { devices: join(directory, 'disk') };
    const result = await run({ agent: 'fence_sbd', action: 'monitor', parameters });
    expect(result.rcCode).toBeUndefined();
    expect(result.reason).toMatch(/^sbd /);
  });

  test('names the missing parameter if it fails without devices', async () => {
    agent('fence_sbd', ['plug'], 'exit 1');
    const result = await run({ agent: 'fence_sbd', action: 'monitor', parameters: {} });
    expect(result.reason).toContain('set the parameter devices');
  });

  test('does not confirm fencing by a pill that was already in the slot', async () => {
    agent(
      'fence_sbd',
      ['plug'],
      'case $input in action=off*) echo "Success: Already OFF";; *) exit 1;; esac',
    );
    const parameters = { method: 'onoff' };
    const result = await run({ agent: 'fence_sbd', action: 'off', target: 'n1', parameters });
    expect(input()).toEqual(['action=reboot', 'method=cycle', 'plug=n1']);
    expect(result.rcCode).toBe(1);
  });
});

describe('a fence agent', () => {
  test('receives the action, the options, and the target in the parameter that its metadata declares', async () => {
    agent('fence_port', ['ip', 'port', 'plug', 'nodename']);
    const parameters = { ip: '10.0.0.1', pcmk_host_list: 'n1 n2', provides: 'unfencing', password: 'a=b c' };
    const result = await run({ agent: 'fence_port', action: 'off', target: 'outlet7', parameters });
    expect(result).toMatchObject({ rcCode: 0, timedOut: false });
    expect(input()).toEqual([
      'action=off',
      'ip=10.0.0.1',
      'password=a=b c',
      'port=outlet7',
      'nodename=outlet7',
    ]);
    agent('fence_plug', ['plug']);
    await run({ agent: 'fence_plug', action: 'reboot', target: 'n1' });
    expect(input()).toEqual(['action=reboot', 'plug=n1']);
  });

  test("receives the node name as nodename and the device's name for the target as port", async () => {
    agent('fence_both', ['port', 'nodename']);
    await run({ agent: 'fence_both', action: 'off', target: '7', nodeName: 'n1' });
    expect(input()).toEqual(['action=off', 'port=7', 'nodename=n1']);
    agent('fence_node', ['nodename']);
    await run({
      agent: 'fence_node',
      action: 'off',
      target: '7',
      nodeName: 'n1',
      targetArgument: 'nodename',
    });
    expect(input()).toEqual(['action=off', 'nodename=7']);
  });

  test('receives the target if the configuration has port=dynamic', async () => {
    agent('fence_dynamic', ['port', 'ip']);
    const parameters = { port: 'dynamic', ip: 'a' };
    await run({ agent: 'fence_dynamic', action: 'off', target: 'n1', parameters });
    expect(input()).toEqual(['action=off', 'ip=a', 'port=n1']);
  });

  test('is retried within its timeout, and sees PCMK_service so that it leaves timeouts to the cluster', async () => {
    agent(
      'fence_busy',
      [],
      `echo "$PCMK_service" >> ${'$'}{0%/*}/runs; test $(wc -l < ${'$'}{0%/*}/runs) = 2`,
    );
    expect(await run({ agent: 'fence_busy', action: 'monitor' })).toMatchObject({ rcCode: 1 });
    rmSync(join(directory, 'runs'));
    expect(await run({ agent: 'fence_busy', action: 'monitor', attempts: 2 })).toMatchObject({ rcCode: 0 });
    expect(readFileSync(join(directory, 'runs'), 'utf8')).toBe('pacemaker-fenced\npacemaker-fenced\n');
  });

  test('is queried for its metadata once, and never if the target argument is configured', async () => {
    agent('fence_port', ['port']);
    await run({ agent: 'fence_port', action: 'off', target: 'n1', targetArgument: 'host' });
    expect(input()).toEqual(['action=off', 'host=n1']);
    await run({ agent: 'fence_port', action: 'off', target: 'n1', targetArgument: 'none' });
    expect(input()).toEqual(['action=off']);
    expect(existsSync(join(directory, 'asked'))).toBe(false);
    await run({ agent: 'fence_port', action: 'off', target: 'n1' });
    await run({ agent: 'fence_port', action: 'off', target: 'n2' });
    expect(readFileSync(join(directory, 'asked'), 'utf8')).toBe('metadata\n');
  });

  test('has its metadata prefetched by a monitor, so that fencing does not wait for it', async () => {
    agent('fence_port', ['port']);
    await run({ agent: 'fence_port', action: 'monitor' });
    await expect.poll(() => existsSync(join(directory, 'asked'))).toBe(true);
    // The agent writes that file before it exits. Another run takes longer than the delivery of its result.
    agent('fence_other', [], 'sleep 1; exit 1');
    await run({ agent: 'fence_other', action: 'monitor' });
    await run({ agent: 'fence_port', action: 'off', target: 'n1' });
    expect(input()).toEqual(['action=off', 'port=n1']);
    expect(readFileSync(join(directory, 'asked'), 'utf8')).toBe('metadata\n');
  });

  test('that accepts no arguments is queried for metadata on standard input', async () => {
    agent('fence_old', ['plug'], 'exit 0', { byArgument: false });
    expect(await run({ agent: 'fence_old', action: 'off', target: 'n1' })).toMatchObject({ rcCode: 0 });
    expect(input()).toEqual(['action=off', 'plug=n1']);
  });

  describe('for a target that is not in the configured host list', () => {
    const act = `echo "$input" >> ${'$'}{0%/*}/acts
case "$input" in
  *action=list*) printf 'n1,\\n7,n2,on\\n';;
  *action=status*port=n2*) exit 2;;
  *action=status*) exit 1;;
esac`;
    const acts = () => readFileSync(join(directory, 'acts'), 'utf8').trim().split('\n');

    test('acts only if its list action includes the target', async () => {
      agent('fence_lists', ['port'], act, { actions: ['off', 'list'] });
      const listed = { agent: 'fence_lists', action: 'off', target: 'n2', targetCheck: 'list' as const };
      expect(await run(listed)).toMatchObject({ rcCode: 0 });
      expect(acts()).toEqual(['action=list', 'action=off', 'port=n2']);
      const unlisted = await run({ ...listed, target: 'n' });
      expect(unlisted.rcCode).toBeUndefined();
      expect(unlisted.reason).toBe('the agent does not list n among its targets');
      expect(acts().slice(3)).toEqual(['action=list']);
    });

    test('does nothing if it cannot list its targets, since it might fence a fixed host regardless of the target', async () => {
      agent('fence_one', ['port'], act, { actions: ['off', 'status'] });
      const result = await run({ agent: 'fence_one', action: 'off', target: 'n2', targetCheck: 'list' });
      expect(result.rcCode).toBeUndefined();
      expect(result.reason).toMatch(/cannot list its targets and the target is not in pcmk_host_list/);
      expect(existsSync(join(directory, 'acts'))).toBe(false);
    });

    test('with a status check acts only if it can report the status of the target', async () => {
      agent('fence_states', ['port'], act);
      const known = { agent: 'fence_states', action: 'off', target: 'n2', targetCheck: 'status' as const };
      expect(await run(known)).toMatchObject({ rcCode: 0 });
      expect(acts()).toEqual(['action=status', 'port=n2', 'action=off', 'port=n2']);
      expect((await run({ ...known, target: 'n3' })).reason).toBe('the status action failed: exit code 1');
      expect(acts().slice(4)).toEqual(['action=status', 'port=n3']);
    });
  });

  test.each(['>&2', '>&1'])(
    'that fails returns its exit code and the reason that it printed (%s)',
    async (to) => {
      agent('fence_fail', ['port'], `echo "Failed: unable to connect" ${to}; exit 1`);
      const result = await run({ agent: 'fence_fail', action: 'off', target: 'n1' });
      expect(result).toMatchObject({
        rcCode: 1,
        timedOut: false,
        reason: 'exit code 1: Failed: unable to connect',
      });
    },
  );

  test('that hangs is killed and never counts as successful', async () => {
    agent('fence_hang', ['port'], 'trap "exit 0" TERM; while :; do sleep 0.1; done');
    // Passing the target argument avoids spending the timeout on spawner startup and agent metadata.
    const result = await run({
      agent: 'fence_hang',
      action: 'off',
      target: 'n1',
      targetArgument: 'port',
      timeoutMs: 600,
    });
    expect(result).toMatchObject({ timedOut: true, reason: 'timed out' });
    expect(result.rcCode).toBeUndefined();
  });

  test('fails if it crashes, is missing or has invalid metadata', async () => {
    agent('fence_crash', ['port'], 'kill -SEGV $$');
    expect(await run({ agent: 'fence_crash', action: 'off', target: 'n1' })).toMatchObject({
      reason: 'killed by SIGSEGV',
    });
    for (const name of ['fence_missing', '../sbin/fence_dummy']) {
      const result = await run({ agent: name, action: 'off', target: 'n1' });
      expect(result.rcCode).toBeUndefined();
      expect(result.reason).toMatch(/fence agent \S+ is not installed/);
    }
    writeFileSync(join(directory, 'fence_mute'), '#!/bin/sh\nexit 0\n', { mode: 0o755 });
    const mute = await run({ agent: 'fence_mute', action: 'off', target: 'n1' });
    expect(mute.rcCode).toBeUndefined();
    expect(mute.reason).toMatch(/no usable metadata/);
  });

  test('can be cancelled', async () => {
    agent('fence_slow', ['port'], 'sleep 20');
    const { runId, result } = submit({
      agent: 'fence_slow',
      action: 'off',
      target: 'n1',
      targetArgument: 'port',
    });
    setTimeout(() => executor.fenceRunner.cancel(runId), 200);
    expect(await result).toMatchObject({ timedOut: false, reason: 'cancelled' });
  });
});

test('a name that was cut where the list is truncated is not a target', () => {
  const output = 'n0,\nn1\n[70 bytes omitted]\nn2,\nn3,\n';
  expect(['n0', 'n1', '70', 'n2', 'n3'].filter((name) => listsTarget(output, name))).toEqual(['n0', 'n3']);
});

test('an empty port does not replace the target', () => {
  const empty = { runId: 1, agent: 'x', action: 'off', timeoutMs: 1, target: 'n1', parameters: { port: '' } };
  expect(fenceInput(empty, ['port'])).toMatch(/port=n1\n$/);
});

test('an option with a line break is rejected, because it could inject another option', async () => {
  const bad = { runId: 1, agent: 'x', action: 'off', timeoutMs: 1, parameters: { password: 'x\naction=on' } };
  expect(fenceInput(bad, [])).toHaveProperty('refused');
  agent('fence_port', ['port']);
  const result = await run({ agent: 'fence_port', action: 'off', target: 'n1\naction=on' });
  expect(result.rcCode).toBeUndefined();
});

describe.skipIf(!existsSync('/usr/sbin/fence_dummy'))("Debian's fence agents", () => {
  test('return their metadata', async () => {
    for (const name of ['fence_ipmilan', 'fence_scsi', 'fence_dummy']) {
      const { output } = await run({ agent: name, action: 'metadata', timeoutMs: 20_000 });
      const parsed = parseAgentMetadata(output);
      expect(parsed.ok, name).toBe(true);
      if (!parsed.ok) continue;
      expect(parsed.metadata.actions.map((action) => action.name)).toContain('off');
      expect(needsUnfencing(parsed.metadata)).toBe(name === 'fence_scsi');
    }
  }, 60_000);

  test('fence_dummy powers off and reports its status', async () => {
    const parameters = { type: 'file', status_file: join(directory, 'status') };
    const common = { agent: 'fence_dummy', target: 'n1', parameters, timeoutMs: 20_000 };
    expect(await run({ ...common, action: 'on' })).toMatchObject({ rcCode: 0 });
    expect(await run({ ...common, action: 'status' })).toMatchObject({ rcCode: 0 });
    expect(await run({ ...common, action: 'off' })).toMatchObject({ rcCode: 0 });
    expect(await run({ ...common, action: 'status' })).toMatchObject({ rcCode: 2 });
  }, 60_000);
});

describe('the reason of a failure', () => {
  test.skipIf(!existsSync('/usr/sbin/fence_ipmilan'))(
    'names the program that fence_ipmilan lacks',
    async () => {
      const parameters = { ip: '127.0.0.1', ipmitool_path: join(directory, 'absent') };
      const { reason } = await run({ agent: 'fence_ipmilan', action: 'monitor', parameters });
      expect(reason).toMatch(/^exit code 1: Ipmitool not found or not accessible \(install /);
    },
  );

  test('is shortened only after the secrets are removed', async () => {
    agent('fence_loud', ['port'], 'for n in $(seq 200); do printf "opensesame "; done >&2; exit 1');
    const parameters = { password: 'opensesame' };
    const { reason = '' } = await run({ agent: 'fence_loud', action: 'monitor', parameters });
    expect(reason).not.toMatch(/op|me/);
    expect(reason.length).toBeLessThan(1000);
  });
});
