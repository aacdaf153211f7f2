import { type FenceReport, type NodeReport, type StatusReport, warningsOf } from '@holdfast/protocol';
import { withPlainFencingReasons } from './fencing-reasons.ts';
import { being, coded, command, type Problem } from './problem.ts';
import { disabledFenceDevices } from './resource-health.ts';

/** Returns the problems of one node: first that of its state, if it has one, and last that of its links. */
export function nodeProblems(node: NodeReport, status: StatusReport): Problem[] {
  const { name, state, links, standby, standbyOnFail, maintenance } = node;
  const subjects = [name];
  const found = stateProblems(node, status);
  if (standbyOnFail)
    found.push({
      code: 'NODE_STANDBY',
      level: 'warning',
      subjects,
      text: 'is in standby after a resource failure',
      manyText: 'are in standby after resource failures',
      ...command('resource', 'cleanup'),
    });
  else if (standby && !isDrained(name, status))
    found.push({
      ...coded('NODE_STANDBY'),
      subjects,
      ...being('in standby'),
      ...command('node', 'online', name),
    });
  if (maintenance)
    found.push({
      ...coded('NODE_MAINTENANCE'),
      subjects,
      text: 'is in maintenance mode: its resources are not monitored',
      manyText: 'are in maintenance mode: their resources are not monitored',
      ...command('node', 'maintenance', name, 'off'),
    });
  const down = links.filter(({ up }) => !up).map(({ link }) => link);
  if (state === 'online' && status.quorate && down.length > 0)
    found.push({
      ...coded('LINK_DOWN'),
      subjects,
      ...being(`unreachable on link ${down.join(', ')}`),
    });
  return found;
}

/** Returns whether a node is lost, and either resources or a fence device wait for its fencing. */
export function awaitsFencing({ state, witness }: NodeReport, { fencing }: StatusReport): boolean {
  return state === 'unclean' && !witness && (fencing.configured || !fencing.unneeded);
}

function stateProblems(node: NodeReport, status: StatusReport): Problem[] {
  const { name, state, sinceMs, witness } = node;
  const about = { subjects: [name], ...(sinceMs === undefined ? {} : { sinceMs }) };
  const down = { ...coded('NODE_DOWN'), ...about };
  const failure = lastFailure(node, status);
  switch (state) {
    case 'unclean': {
      const text = 'is lost (witness, runs no resources)';
      if (witness) return [{ ...down, text, manyText: 'are lost (witnesses, run no resources)' }];
      if (!awaitsFencing(node, status)) {
        const cause =
          'its resources fail over without fencing or confirmation, and may still be running there';
        return [{ ...down, ...being('lost'), cause }];
      }
      const blocked = status.resources.some(({ guarantee }) => guarantee === 'availability')
        ? 'exclusive ones '
        : '';
      const cause =
        failure && failure.action !== 'on'
          ? `fencing failed: ${failure.error}${failure.device ? '' : disabledDevicesClause(status)}`
          : `resources may still be running there, and ${blocked}stay blocked until fencing is confirmed`;
      const remedy = command('node', 'confirm', name, '--help');
      return [{ ...coded('NODE_LOST'), ...about, ...being('lost and not fenced'), cause, ...remedy }];
    }
    case 'fenced': {
      const exit = warningsOf(status).find(
        ({ code, nodes }) => code === 'DAEMON_EXITED' && nodes.includes(name),
      );
      const last = [...status.fencing.pending, ...status.fencing.history].find(
        ({ target }) => target === name,
      );
      const cause = exit ? `its daemon exited: ${exit.cause}` : last && withPlainFencingReasons(last.reason);
      return [{ ...down, ...being('offline (fenced)'), ...(cause && { cause }) }];
    }
    case 'offline': {
      const cause = 'it was lost, and has stopped its resources or been reset by its watchdog';
      return [{ ...down, ...being('offline'), ...(node.watchdogExpired && { cause }) }];
    }
    case 'unknown':
      return status.quorate && status.leader !== null ? [{ ...down, ...being('unreachable') }] : [];
    case 'pending':
      return [{ ...down, ...being('not ready yet') }];
    default: {
      if (failure?.action !== 'on' || !isStillUsed(failure, status)) return [];
      const [text, cause] = ['could not be unfenced', failure.error ?? failure.reason];
      return [
        { ...about, ...coded('NODE_NOT_UNFENCED'), text, cause, ...command('history', '--node', name) },
      ];
    }
  }
}

/** A disabled device is the likely reason why none was found for a node. */
function disabledDevicesClause(status: StatusReport): string {
  const ids = disabledFenceDevices(status);
  if (ids.length === 0) return '';
  const subject = ids.length === 1 ? `device ${ids[0]} is` : `devices ${ids.join(', ')} are`;
  return `; the fence ${subject} disabled (to enable: holdfast resource start ${ids.join(' ')})`;
}

/** Returns the last attempt to fence or unfence this incarnation if it failed, even while a retry is pending. */
function lastFailure({ name, incarnation }: NodeReport, { fencing }: StatusReport): FenceReport | undefined {
  const last = [...fencing.pending.filter(({ error }) => error !== undefined), ...fencing.history].find(
    ({ target }) => target === name,
  );
  return last?.error !== undefined && last.targetIncarnation >= incarnation ? last : undefined;
}

/** Returns false if fencing or the attempt's devices have since been disabled or removed, so that no retry follows. */
function isStillUsed({ device }: FenceReport, { fencing, resources }: StatusReport): boolean {
  const isUsed = (id: string) => resources.some((each) => each.id === id && !each.disabled && !each.removed);
  return fencing.configured && (!device || device.split(',').some(isUsed));
}

/** Returns whether a drain is reported for the node. `node online` would not end the standby that a drain causes. */
export function isDrained(name: string, { warningDetails = [] }: StatusReport): boolean {
  return warningDetails.some(
    ({ code, nodes }) => (code === 'NODE_DRAINING' || code === 'DRAIN_FAILED') && nodes.includes(name),
  );
}
