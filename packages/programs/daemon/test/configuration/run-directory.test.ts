import {
  existsSync,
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
import { adoptRunFiles, retireEarlierDirectory, runPaths } from '../../src/configuration/run-directory.ts';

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
  // A downgrade to 0.10.0 would miss the services whose state is anywhere else.
  expect(paths().agents).toBe(earlier);
  retireEarlierDirectory(state, paths());
  expect(paths().agents).toBe(isKept ? earlier : join(paths().run, 'agents'));
  adoptRunFiles(state, paths(), expect.unreachable);
  expect(existsSync(join(earlier, 'Dummy-d.state'))).toBe(isKept);
});

test("an operator's link to Pacemaker's directory stays in use after a reboot", () => {
  leave({ 'pacemaker/.boot-id': 'earlier\n' });
  symlinkSync('pacemaker', earlier);
  expect(paths().agents).toBe(earlier);
});

test('the journal of 0.10.0 moves, and its commands become links', () => {
  leave({ 'operations/mark-1': '12', 'commands/crm_node': 'old' });
  adoptRunFiles(state, paths(), expect.unreachable);
  expect(readdirSync(paths().operations)).toEqual(['mark-1']);
  expect(readdirSync(state)).toEqual(['commands']);
  expect(readlinkSync(join(state, 'commands/crm_node'))).toBe(join(paths().commands, 'crm_node'));
});
