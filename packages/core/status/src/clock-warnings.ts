import { clockSkews, type StatusWarning, statusWarning } from '@holdfast/protocol';
import type { StatusView } from './status-view.ts';

/** Returns a warning for each wall clock that the others contradict. */
export function clockWarnings({ clock, nowMs }: StatusView): StatusWarning[] {
  return clockSkews(clock.readings(nowMs)).map(({ nodes, text }) =>
    statusWarning('CLOCK_SKEW', `The clocks differ: ${text}.`, {
      nodes,
      advice: 'Check chrony or systemd-timesyncd.',
    }),
  );
}
