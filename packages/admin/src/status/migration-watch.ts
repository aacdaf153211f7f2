import { describeFailed, type FailureReport, type StatusReport } from '@holdfast/client';
import { instancesOf, reportsOf } from './resource-state.ts';

/** Watches the status during a move and detects a live migration that falls back to a stop and start. */
export class MigrationWatch {
  /** Why the live migration failed; undefined while it has not. */
  problem: string | undefined;
  readonly #id: string;
  readonly #earlier: ReadonlySet<string>;
  /** Nodes that were seen to take part in the migration. */
  readonly #nodes = new Set<string>();

  /** @param before the status before the move */
  constructor(id: string, before: StatusReport) {
    this.#id = id;
    this.#earlier = new Set(before.failures.map(keyOf));
  }

  observe(status: StatusReport): void {
    const reports = reportsOf(status, this.#id);
    for (const { node, role } of reports.flatMap(instancesOf))
      if (role === 'Migrating') this.#nodes.add(node);
    const failure = status.failures.find(
      (each) =>
        each.operation.startsWith('migrate_') &&
        !this.#earlier.has(keyOf(each)) &&
        reports.some(({ id }) => id === each.resource.replace(/:\d+$/, '')),
    );
    const lost = status.nodes.find(
      ({ name, state }) => this.#nodes.has(name) && (state === 'unclean' || state === 'fenced'),
    );
    this.problem ??= failure ? describeFailed(failure) : lost && `${lost.name} was lost`;
  }
}

function keyOf({ resource, node, operation, atMs }: FailureReport): string {
  return `${resource} ${node} ${operation} ${atMs}`;
}
