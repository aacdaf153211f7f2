import { runningSystemctl, type SystemctlQuery, unitRisks } from '@holdfast/executor';
import type { ProcessRunner } from '@holdfast/ports';
import type { UnitRisk } from '@holdfast/protocol';

/** Shorter than the time for which another node waits for the response. */
const TIMEOUT_MS = 2000;
const MAX_OUTPUT_BYTES = 16 * 1024 * 1024;

/** Returns the risks of these agents' units on this host, or undefined if systemd does not respond in time. */
export async function hostUnitRisks(
  runner: Pick<ProcessRunner, 'run'>,
  agents: readonly string[],
): Promise<UnitRisk[] | undefined> {
  const query = systemctlQuery(runner, TIMEOUT_MS);
  return query ? unitRisks(query, agents) : [];
}

/** Returns a function whose calls of systemctl share one timeout, or undefined if systemd is not running. */
export function systemctlQuery(
  runner: Pick<ProcessRunner, 'run'>,
  totalMs: number,
): SystemctlQuery | undefined {
  const file = runningSystemctl();
  if (file === undefined) return undefined;
  const deadlineMs = performance.now() + totalMs;
  return async (args) => {
    const timeoutMs = Math.max(1, Math.round(deadlineMs - performance.now()));
    const limits = { timeoutMs, maxOutputBytes: MAX_OUTPUT_BYTES };
    const { code, stdout } = await runner.run({ file, args, environment: {}, ...limits });
    return code === 0 ? stdout : '';
  };
}
