import { readFileSync, writeFileSync } from 'node:fs';

/**
 * Resets the OOM killer protection inherited from the daemon's systemd unit. Child processes inherit the score, and a
 * database that exhausts memory must not be spared at the expense of everything else. Returns an error message on
 * failure.
 * @param scoreFile the process's `oom_score_adj` file. @default that of this process
 */
export function dropOomProtection(scoreFile = '/proc/self/oom_score_adj'): string | undefined {
  try {
    if (Number(readFileSync(scoreFile, 'utf8')) < 0) writeFileSync(scoreFile, '0');
    return undefined;
  } catch (error) {
    return `cannot reset oom_score_adj, so agents inherit the daemon's OOM score: ${String(error)}`;
  }
}
