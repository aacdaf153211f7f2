import { existsSync } from 'node:fs';
import type { AgentContext } from '@holdfast/agent-sdk';

/** Exit code of `run()` for a program that is not installed. */
const NOT_FOUND_CODE = 127;

/**
 * Returns one sentence for each enabled systemd unit that matches one of the patterns, such as `postgresql*`, or one
 * that says that the units are unknown. Such units start a server at boot, without the cluster's consent.
 */
export async function unitHazards(context: Pick<AgentContext, 'run'>, patterns: string[]): Promise<string[]> {
  const args = ['list-unit-files', '--state=enabled', '--no-legend', '--no-pager', ...patterns];
  const { code, stdout, stderr } = await context
    .run('systemctl', args, { timeoutMs: 3000 })
    .catch((error: Error) => ({ code: undefined, stdout: '', stderr: error.message }));
  if (code === NOT_FOUND_CODE && !existsSync('/run/systemd/system')) return [];
  // systemctl exits with 1, but prints no error, if no unit matches.
  if (code === 0 || (code === 1 && stderr === ''))
    return (stdout.match(/^\S+/gm) ?? []).map(
      (unit) => `the systemd unit ${unit} is enabled, and may start the server at boot`,
    );
  const reason = stderr.trim().split('\n').at(-1) || 'no response';
  return [`the enabled systemd units are unknown, because systemctl failed: ${reason}`];
}
