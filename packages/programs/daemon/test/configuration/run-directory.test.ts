import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { linkCommandsTo, runPaths } from '../../src/configuration/run-directory.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-run-'));
const [state, run] = [join(directory, 'state'), join(directory, 'run')];
const earlier = join(state, 'agents');
const socket = join(run, 'holdfast/holdfast.sock');
const paths = () => runPaths(state, socket, run);

beforeEach(() => {
  for (const each of [state, run]) mkdirSync(each, { recursive: true });
});
afterEach(() => rmSync(directory, { recursive: true }));

function leave(files: Record<string, string>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(state, name)), { recursive: true });
    writeFileSync(join(state, name), text);
  }
}

test('each daemon whose socket is in /run has its own directory there', () => {
  expect(runPaths('/var/lib/holdfast', socket, run).run).toBe(join(run, 'holdfast-node'));
  expect(dirname(paths().run)).toBe(run);
  expect(paths().run).not.toBe(runPaths(`${state}2`, socket, run).run);
  expect(runPaths(state, join(directory, 'holdfast.sock'), run).agents).toBe(earlier);
});

test.each([
  ['of this boot', readFileSync('/proc/sys/kernel/random/boot_id', 'utf8'), true],
  ['of an unknown boot', '', true],
  ['of an earlier boot', 'earlier\n', false],
])('the state that agents left under 0.10.0, %s', (_, stamp, isKept) => {
  leave({ 'agents/.boot-id': stamp, 'agents/Dummy-d.state': '' });
  expect(paths().agents).toBe(isKept ? earlier : join(paths().run, 'agents'));
});

test("an operator's link to Pacemaker's directory stays in use after a reboot", () => {
  leave({ 'pacemaker/.boot-id': 'earlier\n' });
  symlinkSync('pacemaker', earlier);
  expect(paths().agents).toBe(earlier);
});

test('the commands in the state directory are links', () => {
  leave({ 'commands/crm_node': 'old' });
  linkCommandsTo(state, paths(), expect.unreachable);
  expect(readdirSync(state)).toEqual(['commands']);
  expect(readlinkSync(join(state, 'commands/crm_node'))).toBe(join(paths().commands, 'crm_node'));
});
