// @module-tag system

import { execFileSync, spawn } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { runPacemakerCommand } from '../../../packages/programs/cli/src/tool/run-pacemaker-command.ts';
import { readRecording, splitCommand } from './recorded-calls.ts';

const here = (name: string) => fileURLToPath(new URL(name, import.meta.url));
let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-files-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

/** These recordings were made with Pacemaker running against a CIB file instead of a cluster. */
test.each([
  ['rules', 'rules.xml'],
  ['edited-xml', 'services.xml'],
  ['monitor-sections', 'failed-monitor.xml'],
  ['resource-forms', 'failed-monitor.xml'],
  ['resource-documents', 'failed-monitor.xml'],
])("%s: commands on a CIB file match Pacemaker's recorded output", async (name, cib) => {
  const file = join(directory, cib);
  copyFileSync(here(cib), file);
  for (const { command, code, stdout, stderr } of readRecording(here(`${name}.txt`))) {
    const [program = '', ...args] = splitCommand(command).words;
    const answer = await runPacemakerCommand(program, args, { file });
    // Timestamps are masked because they are in the local time zone.
    const shown = answer.stdout.replace(/\w{3} \w{3} [ \d]{2} [\d:]{8} \d{4}/g, '*');
    const isSilent = (text: string) => text === '';
    expect({ command, code: answer.code, stdout: shown, stderr: isSilent(answer.stderr) }).toEqual({
      command,
      code,
      stdout,
      stderr: isSilent(stderr),
    });
  }
});

test('reads the CIB from a named pipe, which can be read only once', async () => {
  const file = join(directory, 'pipe');
  execFileSync('mkfifo', [file]);
  const writer = spawn('sh', ['-c', 'cat "$0" >"$1"', here('services.xml'), file]);
  const { stdout } = await runPacemakerCommand('crm_mon', ['-1', '--output-as=xml'], { file });
  writer.kill();
  expect(stdout).toContain('<resource id=');
});

test('cibadmin refuses to modify the status section', async () => {
  const file = join(directory, 'cib.xml');
  copyFileSync(here('services.xml'), file);
  const edit = (...args: string[]) => runPacemakerCommand('cibadmin', args, { file });
  const state = '<node_state id="1" uname="n1"/>';
  writeFileSync(file, readFileSync(file, 'utf8').replace('<status/>', `<status>${state}</status>`));
  for (const args of [
    ['-M', '-c', '-o', 'status', '-X', state],
    ['-D', '-X', state],
    ['-D', '--xpath', "//node_state[@uname='n1']"],
  ])
    expect(await edit(...args)).toMatchObject({ code: 3, stdout: '' });
});

test('crm_rule reads rules from an XML argument', async () => {
  const rule = '<rule id="r" score="5"><date_expression id="e" operation="lt" end="2040-01-01"/></rule>';
  const constraints = `<constraints><rsc_location id="l" rsc="d">${rule}</rsc_location></constraints>`;
  const ask = (xml: string) =>
    runPacemakerCommand('crm_rule', ['-c', '-r', 'r', '-d', '2030-01-01', '-X', xml], {
      file: here('rules.xml'),
    });
  expect(await ask(`<cib><configuration>${constraints}</configuration></cib>`)).toEqual({
    code: 0,
    stdout: 'Rule r is still in effect\n',
    stderr: '',
  });
  expect(await ask('<rule')).toMatchObject({ code: 65 });
});

test('crm_shadow creates a shadow CIB, which CIB_shadow selects, and commits it', async () => {
  const file = join(directory, 'cib.xml');
  copyFileSync(here('services.xml'), file);
  vi.stubEnv('CIB_shadow_dir', directory);
  vi.stubEnv('CIB_file', file);
  const call = (line: string, shadow = '') => {
    vi.stubEnv('CIB_shadow', shadow);
    const [program = '', ...args] = line.split(' ');
    return runPacemakerCommand(program, args);
  };
  try {
    expect((await call('crm_shadow --create test --batch')).stdout).toContain(
      'CIB_shadow=test ; export CIB_shadow',
    );
    expect(await call('crm_shadow --create test --batch')).toMatchObject({ code: 73, stdout: '' });
    expect(await call('crm_shadow --diff', 'test')).toMatchObject({ code: 0, stdout: '' });
    await call('crm_attribute -n batch-limit -v 7', 'test');
    expect(await call('crm_attribute -n batch-limit -G')).toMatchObject({ code: 105 });
    expect((await call('crm_shadow --diff', 'test')).stdout).toContain('name="batch-limit" value="7"');
    expect(await call('crm_shadow --commit test')).toMatchObject({ code: 64 });
    expect(await call('crm_shadow --commit test --force', 'test')).toMatchObject({ code: 0 });
    expect(await call('crm_attribute -n batch-limit -G -q')).toMatchObject({ stdout: '7\n' });
    expect(await call('crm_shadow --which')).toMatchObject({ code: 105 });
  } finally {
    vi.unstubAllEnvs();
  }
});

test('crm_resource lists the installed agents and shows their metadata', async () => {
  const agents = join(directory, 'resource.d/acme');
  mkdirSync(agents, { recursive: true });
  const metadata = '<resource-agent name="counter"/>';
  writeFileSync(join(agents, 'counter'), `#!/bin/sh\necho '${metadata}'\n`, { mode: 0o755 });
  vi.stubEnv('OCF_ROOT', directory);
  vi.stubEnv('CIB_file', here('services.xml'));
  const call = (line: string) => runPacemakerCommand('crm_resource', line.split(' '));
  try {
    expect(await call('--list-ocf-providers')).toEqual({ code: 0, stdout: 'acme\n', stderr: '' });
    expect(await call('--list-agents ocf:acme')).toMatchObject({ stdout: 'counter\n' });
    expect(await call('--list-ocf-alternatives=counter')).toMatchObject({ stdout: 'acme\n' });
    expect(await call('--show-metadata ocf:acme:counter')).toMatchObject({ stdout: `${metadata}\n` });
    expect(await call('--show-metadata ocf:acme:none')).toMatchObject({ code: 105, stdout: '' });
    expect(await call('--list-agents ocf:none')).toMatchObject({ code: 1, stdout: '' });
  } finally {
    vi.unstubAllEnvs();
  }
});
