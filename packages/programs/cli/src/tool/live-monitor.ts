import { setTimeout as sleep } from 'node:timers/promises';
import { escapeControlCharacters } from '@holdfast/text';
import type { Destination } from '../command/cib-selection.ts';
import { runPacemakerCommand } from './run-pacemaker-command.ts';

/** Redraws the output of `crm_mon` until a signal ends the process. An error replaces the last status. */
export async function runLiveMonitor(
  args: readonly string[],
  to: Destination,
  intervalMs: number,
): Promise<never> {
  for (;;) {
    const { stdout, stderr } = await runPacemakerCommand('crm_mon', args, to);
    const lines = escapeControlCharacters(stderr + stdout)
      .trimEnd()
      .split('\n');
    // Scrolling would hide the summary and the warnings.
    const room = Math.max(1, (process.stdout.rows || Number.POSITIVE_INFINITY) - 2);
    const more = lines.length > room ? `${lines.length - room} more lines: crm_mon -1 shows all. ` : '';
    process.stdout.write(
      `\u001b[H\u001b[J${lines.slice(0, room).join('\n')}\n${more}Press Ctrl-C to exit.\n`,
    );
    await sleep(intervalMs);
  }
}
