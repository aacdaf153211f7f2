import type { AgentContext } from '@holdfast/agent-sdk';

/**
 * Returns the enabled systemd units that match one of the patterns, such as `postgresql*`. They start a server at boot,
 * without the cluster's consent. Returns none if systemd cannot be asked.
 */
export async function enabledUnits(
  context: Pick<AgentContext, 'run'>,
  patterns: string[],
): Promise<string[]> {
  const args = ['list-unit-files', '--state=enabled', '--no-legend', '--no-pager', ...patterns];
  const result = await context.run('systemctl', args, { timeoutMs: 3000 }).catch(() => undefined);
  if (result?.code !== 0) return [];
  return result.stdout.match(/^\S+/gm) ?? [];
}
