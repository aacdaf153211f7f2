import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { HOLDFAST } from '../../harness/paths.ts';
import { PseudoTerminal } from '../../harness/pseudo-terminal.ts';

export const CTRL_C = '\u0003';
export const PENDING = /\n.*configure\*# $/;

/** Gives the running test a directory with a configuration file, and an environment in which the shell edits it. */
export function terminalSession() {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-terminal-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  writeFileSync(join(directory, 'cib.crm'), 'primitive web Dummy\n');
  const env = {
    HOLDFAST_SOCKET: join(directory, 'none'),
    CIB_file: join(directory, 'cib.crm'),
    CIB_shadow_dir: directory,
    XDG_STATE_HOME: directory,
    EDITOR: join(directory, 'vi'),
  };
  const read = (name: string) => readFileSync(join(directory, name), 'utf8');
  const copies = () => readdirSync(join(directory, 'holdfast')).filter((name) => name.startsWith('pending-'));

  async function openShell(greeting = /configure# $/): Promise<PseudoTerminal> {
    const shell = new PseudoTerminal(`${HOLDFAST} crm configure`, env);
    await shell.type('', greeting);
    return shell;
  }

  return { directory, env, read, copies, openShell };
}
