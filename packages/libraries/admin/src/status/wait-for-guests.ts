import type { ControlClient, StatusReport } from '@holdfast/client';
import { isSettled, isUnheard } from '@holdfast/health';
import { HoldfastError } from '@holdfast/model';
import { MigrationWatch } from './migration-watch.ts';
import { explainState, instancesOf, isRunning, isStopped, nodesOf, reportsOf } from './resource-state.ts';
import { waitForStatus } from './wait-for-status.ts';
import { obstacleTo } from './wait-obstacle.ts';

/** The nodes that are being emptied. */
export interface Evacuation {
  readonly nodes: readonly string[];
  /** The status before the nodes were put in standby. */
  readonly before: StatusReport;
  readonly timeoutMs: number;
  /** Called with a line of progress whenever a migration starts or ends. */
  readonly print: (line: string) => void;
}

/**
 * Waits until the resources that may be live-migrated have left some nodes. Returns at once if there are none.
 * @throws HoldfastError MIGRATION_FAILED once all have been tried, if one stays after a failed migration; TIMEOUT
 */
export async function waitForGuests(client: ControlClient, evacuation: Evacuation): Promise<void> {
  const { nodes, before, timeoutMs, print } = evacuation;
  const guests = before.resources.filter(
    (each) => each.liveMigration && each.managed && each.nodes.some((node) => nodes.includes(node)),
  );
  if (guests.length === 0) return;
  const open = new Map(guests.map(({ id }) => [id, new MigrationWatch(id, before)]));
  const announced = new Set<string>();
  const held = new Map<string, string>();
  const isOver = (status: StatusReport): boolean => {
    if (!status.quorate || isUnheard(status)) return false;
    for (const [id, watch] of open) {
      watch.observe(status);
      const problem = watch.whyHeld(status);
      if (problem !== undefined) held.set(id, problem);
      const outcome = problem ? `not migrated: ${problem}` : outcomeOf(status, id, watch, nodes);
      if (outcome !== undefined) {
        open.delete(id);
        print(`${id}: ${outcome} (${guests.length - open.size} of ${guests.length})`);
      } else if (isMigrating(status, id) && !announced.has(id)) {
        announced.add(id);
        print(`${id}: migrating`);
      }
    }
    return open.size === 0;
  };
  const status = await waitForStatus(client, isOver, {
    timeoutMs,
    operation: `migrating resources from ${nodes.join(' ')}`,
    problem: (last) => [...open.keys()].map((id) => explainState(last, id)).join('; '),
    obstacle: (last) =>
      obstacleTo(
        last,
        [...open.keys()].flatMap((id) => reportsOf(last, id)),
      ),
  });
  const [first] = held;
  if (first === undefined) return;
  const [id, problem] = first;
  const state = [...held.keys()].map((each) => `${each} keeps running on ${nodesOf(status, each).join(' ')}`);
  throw new HoldfastError('MIGRATION_FAILED', { id, problem, state: state.join('; ') });
}

function isMigrating(status: StatusReport, id: string): boolean {
  return reportsOf(status, id).some((each) => instancesOf(each).some(({ role }) => role === 'Migrating'));
}

/** Describes what has become of a resource, or returns undefined while it is still moving. */
function outcomeOf(
  status: StatusReport,
  id: string,
  watch: MigrationWatch,
  sources: readonly string[],
): string | undefined {
  if (isStopped(status, id)) return isSettled(status) ? explainState(status, id) : undefined;
  const nodes = nodesOf(status, id);
  if (!isRunning(status, id) || nodes.length > 1 || nodes.some((node) => sources.includes(node)))
    return undefined;
  return watch.wasRestarted(status)
    ? `restarted on ${nodes[0]} instead of migrated`
    : `migrated to ${nodes[0]}`;
}
