import type { FailureReport, ResourceReport, StatusReport } from '@holdfast/client';
import { describeFailed } from '@holdfast/health';
import { resourceIdOf } from '@holdfast/model';
import { instancesOf, reportsOf } from './resource-state.ts';

/** Watches the status during a move, and detects a live migration that fails or is replaced by a stop and start. */
export class MigrationWatch {
  /** Why the live migration failed; undefined while it has not. */
  problem: string | undefined;
  readonly #id: string;
  readonly #before: StatusReport;
  readonly #earlier: ReadonlySet<string>;
  /** Nodes that were seen to take part in the migration. */
  readonly #nodes = new Set<string>();

  /** Whether a new start was seen. The resource may migrate again afterwards, which hides that start. */
  #hasRestarted = false;

  /** @param before the status before the move */
  constructor(id: string, before: StatusReport) {
    this.#id = id;
    this.#before = before;
    this.#earlier = new Set(before.failures.map(keyOf));
  }

  observe(status: StatusReport): void {
    const reports = reportsOf(status, this.#id);
    this.#hasRestarted ||= this.wasRestarted(status) === true;
    for (const { node, role } of reports.flatMap(instancesOf))
      if (role === 'Migrating') this.#nodes.add(node);
    const failure = status.failures.find(
      (each) =>
        each.operation.startsWith('migrate_') &&
        !this.#earlier.has(keyOf(each)) &&
        reports.some(({ id }) => id === resourceIdOf(each.resource)),
    );
    const lost = status.nodes.find(
      ({ name, state }) => this.#nodes.has(name) && (state === 'unclean' || state === 'fenced'),
    );
    this.problem ??= failure ? describeFailed(failure) : lost && `${lost.name} was lost`;
  }

  /** Returns true if a resource that may be live-migrated was restarted, or undefined if there is none. */
  wasRestarted(status: StatusReport): boolean | undefined {
    const guests = reportsOf(status, this.#id).flatMap(({ id, nodes, liveMigration }) => {
      const earlier = this.#before.resources.find((each) => each.id === id);
      if (!liveMigration || !earlier?.nodes.length) return [];
      const { startedAtMs } = liveMigration;
      const isSame = earlier.liveMigration?.startedAtMs === startedAtMs && earlier.nodes[0] === nodes[0];
      return [startedAtMs !== null && !isSame];
    });
    return guests.length === 0 ? undefined : this.#hasRestarted || guests.includes(true);
  }

  /** Returns why the resource stays on its node, if the cluster does not repeat its migration (to `target`). */
  whyHeld(status: StatusReport, target?: string): string | undefined {
    const held = heldGuestOf(status, this.#id, target);
    const failure = status.failures.find(
      ({ resource, node, operation }) =>
        resource === held?.id && held.nodes.includes(node) && operation === 'migrate_to',
    );
    return failure && describeFailed(failure);
  }
}

/** Returns the guest within a resource whose failed migration (to `target`) the cluster does not repeat. */
export function heldGuestOf(status: StatusReport, id: string, target?: string): ResourceReport | undefined {
  return reportsOf(status, id).find(({ liveMigration }) => {
    const failedTarget = liveMigration?.failedTarget;
    return failedTarget !== undefined && failedTarget === (target ?? failedTarget);
  });
}

function keyOf({ resource, node, operation, atMs }: FailureReport): string {
  return `${resource} ${node} ${operation} ${atMs}`;
}
