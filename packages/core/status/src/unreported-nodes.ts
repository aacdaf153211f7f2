import type { ReportRegistry } from '@holdfast/cluster-state';
import type { StatusView } from './status-view.ts';

/** Returns the online nodes of which this leader does not know what runs there. */
export function unreportedNodes({ replica }: Pick<StatusView, 'replica'>, reports: ReportRegistry): string[] {
  return [...replica.state.members.values()].flatMap(({ name, status, witness, probed, incarnation }) =>
    status === 'admitted' && !witness && !(probed && reports.current(name, incarnation)) ? name : [],
  );
}
