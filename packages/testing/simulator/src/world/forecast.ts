import type { ClusterInformation } from '@holdfast/model';
import type { NodeOutput } from '@holdfast/node';
import type { LostService } from '@holdfast/protocol';
import type { EventQueue } from './event-queue.ts';
import type { SimulatedHost } from './host.ts';

/** Computes the services that could not run if a node were lost, as the policy thread does. */
export type ForecastLoss = (input: ClusterInformation, lost: string | null) => readonly LostService[];

/** Computes a node-loss forecast and delivers it, unless the daemon has restarted in the meantime. */
export function deliverForecast(
  { queue, foresee }: { readonly queue: EventQueue; readonly foresee: ForecastLoss | undefined },
  host: SimulatedHost,
  { token, input, lost }: Extract<NodeOutput, { kind: 'foresee' }>,
): void {
  const idle = foresee?.(input, lost);
  const { generation } = host;
  if (idle === undefined) return;
  queue.after(1, () => {
    if (host.generation === generation) host.input((nowMs) => ({ kind: 'foreseen', nowMs, token, idle }));
  });
}
