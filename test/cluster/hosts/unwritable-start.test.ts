// @module-tag system

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { ROOT } from '../../harness/paths.ts';
import { run } from '../../harness/run-command.ts';

const reason = namespacesSkipReason();
if (reason) console.warn(`an unwritable state directory: skipped, ${reason}`);

const SOURCES = join(ROOT, 'packages/programs/daemon/src');
/** Prepares the directories as a daemon does, and calls a command as an agent does. */
const PROGRAM = `
import { execFile } from 'node:child_process';
import { AgentCommandServer } from '${SOURCES}/agent-commands/agent-command-server.ts';
import { linkCommandsTo } from '${SOURCES}/configuration/run-directory.ts';
import { prepareDirectories, statePaths } from '${SOURCES}/configuration/state-directory.ts';
const socket = '/run/holdfast/holdfast.sock';
const paths = statePaths(process.cwd(), socket);
prepareDirectories(paths, socket, null);
linkCommandsTo(paths.root, paths, () => {});
const cluster = { self: 'n1', nodes: () => [] };
const server = new AgentCommandServer({ folder: paths.commands, socket, cluster });
server.start();
execFile(paths.commands + '/crm_node', ['-n'], (error, stdout) => {
  console.log(error ?? stdout.trim(), paths.agents);
  server.stop();
});`;

describe.skipIf(reason)('after a reboot, agents get their directory and their commands', () => {
  test.each([
    ['has no inodes', 'i=0; while true > $i; do i=$((i + 1)); done'],
    ['is read-only', 'mount -o remount,ro .'],
  ])('although /run is noexec and the state disk %s', async (_, fault) => {
    const state = mkdtempSync(join(tmpdir(), 'holdfast-state-'));
    onTestFinished(() => rmSync(state, { recursive: true }));
    const script = `mount -t tmpfs -o noexec tmpfs /run && mount -t tmpfs -o nr_inodes=20 tmpfs "$0" && cd "$0" &&
      mkdir agents commands operations && echo earlier > agents/.boot-id && ${fault} && exec "$@"`;
    const node = [process.execPath, '--conditions=source', '--input-type=module', '-e', PROGRAM];
    const output = await run('unshare', ['--mount', 'sh', '-c', script, state, ...node]);
    expect(output).toMatch(/^n1 \/run\/holdfast-node-\w+\/agents$/m);
  });
});
