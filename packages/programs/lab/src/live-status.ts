import { setTimeout as sleep } from 'node:timers/promises';
import type { DevNode } from '@holdfast/admin';
import { clientOf } from './dev-faults.ts';
import { statusLines } from './status-line.ts';

/** Prints the status whenever it changes, using any node that responds, until the signal aborts. */
export async function showLiveStatus(
  members: readonly DevNode[],
  log: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  let last = '';
  for (let turn = 0; !signal.aborted; turn += 1) {
    const member = members[turn % members.length];
    if (!member) return;
    try {
      for await (const item of clientOf(member).watch({ signal })) {
        if (item.kind !== 'status') continue;
        const lines = statusLines(item.status);
        const text = lines.join('\n');
        if (text === last) continue;
        last = text;
        log(`${new Date().toISOString().slice(11, 23)}  ${lines.join(`\n${' '.repeat(14)}`)}`);
      }
    } catch {
      // This node is unreachable, so try the next one.
      await sleep(200);
    }
  }
}
