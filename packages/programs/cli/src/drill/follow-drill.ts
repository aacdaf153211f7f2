import { setTimeout } from 'node:timers/promises';
import type { ControlClient, DrillReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { fetchReports } from './drill-reports.ts';

const POLL_MS = 1000;
/** How long the queried node may be unreachable. It may be the node that the drill resets. */
const MAX_SILENT_MS = 20 * 60_000;
const UNKNOWN = 'the queried node is not responding; the drill continues';

export interface DrillCallbacks {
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
  { onPhase, onStop }: DrillCallbacks,
): Promise<DrillReport> {
  let isCancelling = false;
  const cancel = () => client.stopDrill(id).catch(() => undefined);
  const stop = (): void => {
    isCancelling = true;
    onStop();
    void cancel();
  };
  process.once('SIGINT', stop);
  process.once('SIGTERM', stop);
  try {
    let lastPhase = '';
    let lastResponseMs = performance.now();
    while (performance.now() - lastResponseMs < MAX_SILENT_MS) {
      const running = await client.drills().then(
        (answer) => answer.running,
        () => undefined,
      );
      if (running !== undefined) lastResponseMs = performance.now();
      // Repeat the cancellation, which may have failed because there was no leader or the node was starting.
      if (isCancelling && running?.id === id) await cancel();
      // If the drill is not listed as running, it has finished or this node has not yet learned of its start.
      const report = running?.id === id ? undefined : await findReport(client, id);
      if (report) return report;
      const phase = running?.id === id ? running.phase : UNKNOWN;
      if (phase !== lastPhase && (phase !== UNKNOWN || running === undefined)) onPhase(phase);
      lastPhase = phase;
      await setTimeout(POLL_MS);
    }
    const problem = `see: holdfast drill show ${id}`;
    throw new HoldfastError('TIMEOUT', { operation: `drill ${id}`, timeoutMs: MAX_SILENT_MS, problem });
  } finally {
    process.off('SIGINT', stop);
    process.off('SIGTERM', stop);
  }
}

async function findReport(client: ControlClient, id: string): Promise<DrillReport | undefined> {
  const reports = await fetchReports(client).catch(() => []);
  return reports.find((each) => each.id === id);
}
