import { setTimeout } from 'node:timers/promises';
import type { ControlClient, DrillReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { fetchReports } from './drill-reports.ts';

const LOOK_MS = 1000;
/** How long the queried node may be unreachable. It may be the node that the drill resets. */
const MOST_SILENT_MS = 20 * 60_000;
const UNKNOWN = 'the member that was asked does not answer; the drill goes on';

export interface Following {
  /** Called whenever the drill enters a new phase. */
  readonly onPhase: (phase: string) => void;
  /** Called when Ctrl-C cancels the drill. */
  readonly onStop: () => void;
}

/**
 * Waits for a drill to finish and returns its report. Ctrl-C cancels the drill and waits for the rollback; a second
 * Ctrl-C only stops the wait. @throws HoldfastError TIMEOUT if the outcome is unavailable
 */
export async function followDrill(
  client: ControlClient,
  id: string,
  { onPhase, onStop }: Following,
): Promise<DrillReport> {
  let isEnding = false;
  const end = () => client.stopDrill(id).catch(() => undefined);
  const stop = (): void => {
    isEnding = true;
    onStop();
    void end();
  };
  process.once('SIGINT', stop);
  process.once('SIGTERM', stop);
  try {
    let told = '';
    let heardMs = performance.now();
    while (performance.now() - heardMs < MOST_SILENT_MS) {
      const running = await client.drills().then(
        (answer) => answer.running,
        () => undefined,
      );
      if (running !== undefined) heardMs = performance.now();
      // Repeat the cancellation, which may have failed because there was no leader or the node was starting.
      if (isEnding && running?.id === id) await end();
      // This node may learn of the drill's start and end slightly later than the node that runs it.
      const report = running?.id === id ? undefined : await findReport(client, id);
      if (report) return report;
      const phase = running?.id === id ? running.phase : UNKNOWN;
      if (phase !== told && (phase !== UNKNOWN || running === undefined)) onPhase(phase);
      told = phase;
      await setTimeout(LOOK_MS);
    }
    const problem = `see: holdfast drill show ${id}`;
    throw new HoldfastError('TIMEOUT', { operation: `drill ${id}`, timeoutMs: MOST_SILENT_MS, problem });
  } finally {
    process.off('SIGINT', stop);
    process.off('SIGTERM', stop);
  }
}

async function findReport(client: ControlClient, id: string): Promise<DrillReport | undefined> {
  const reports = await fetchReports(client).catch(() => []);
  return reports.find((each) => each.id === id);
}
