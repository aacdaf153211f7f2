import type { ClusterInformation } from '@holdfast/model';
import type { NodeOutput } from '@holdfast/node';
import type { LostService } from '@holdfast/protocol';
import type { EventQueue } from './event-queue.ts';
import type { SimulatedHost } from './host.ts';

/** Computes the services that could not run if a node were lost, as the policy thread does. */
export type ForecastLoss = (input: ClusterInformation, lost: string | null) => readonly LostService[];

/** Computes a node-loss forecast and delivers it, unless the daemon has restarted in the meantime. */
export function deliverForecast(
  {
    queue,
    computeForecast,
  }: { readonly queue: EventQueue; readonly computeForecast: ForecastLoss | undefined },
  host: SimulatedHost,
  { token, input, lost }: Extract<NodeOutput, { kind: 'computeForecast' }>,
): void {
  const idle = computeForecast?.(input, lost);
  const { generation } = host;
  if (idle === undefined) return;
  queue.after(1, () => {
    if (host.generation === generation)
      host.input((nowMs) => ({ kind: 'forecastComputed', nowMs, token, idle }));
  });
}
