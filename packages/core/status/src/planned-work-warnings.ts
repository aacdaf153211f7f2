import { maintenanceTimers } from '@holdfast/model';
import { type StatusWarning, statusWarning } from '@holdfast/protocol';
import type { Drain } from '@holdfast/protocol/log';
import type { StatusView } from './status-view.ts';

const ACTIVITIES = {
  moving: 'its resources are moving away',
  running: 'the command is running',
  rebooting: 'it has yet to reboot and return',
  returning: 'it is returning to service',
} as const;

/** Returns the notes and warnings about a drain, and the countdown of each maintenance that ends by itself. */
export function plannedWorkWarnings({ replica, wallMs }: StatusView): StatusWarning[] {
  const { drain, configuration } = replica.state;
  const countdowns = maintenanceTimers(configuration.configuration)
    .filter(({ isOn }) => isOn)
    .map(({ kind, id, untilMs }) =>
      statusWarning(
        'MAINTENANCE_ENDS',
        `Maintenance mode of ${kind === 'cluster' ? 'the cluster' : id} ends ${countdown(untilMs - wallMs)}.`,
        { nodes: kind === 'node' ? [id] : [], resources: kind === 'resource' ? [id] : [] },
      ),
    );
  return drain.holder ? [drainWarning(drain.holder), ...countdowns] : countdowns;
}

function drainWarning({ node, phase, standby, problem }: Drain): StatusWarning {
  const about = { nodes: [node] };
  if (phase !== 'failed')
    return statusWarning('NODE_DRAINING', `${node} is being drained: ${ACTIVITIES[phase]}.`, about);
  const held = standby ? `${node} stays in standby, and no` : 'No';
  return statusWarning(
    'DRAIN_FAILED',
    `The drain of ${node} failed: ${problem}. ${held} other node is drained.`,
    {
      ...about,
      remedy: { precondition: `When you have checked ${node}`, arguments: ['node', 'drain', '--clear'] },
    },
  );
}

function countdown(leftMs: number): string {
  if (leftMs <= 0) return 'as soon as the cluster can commit the change';
  if (leftMs < 60_000) return `in ${Math.ceil(leftMs / 1000)} s`;
  const minutes = Math.ceil(leftMs / 60_000);
  return minutes < 60 ? `in ${minutes} min` : `in ${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}
