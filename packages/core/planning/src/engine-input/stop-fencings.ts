import type { ReadOnlyNode, ReportRegistry } from '@holdfast/cluster-state';
import { type ClusterInformation, hasFailed, OCF, ownershipSubject } from '@holdfast/model';
import type { ReplicatedCommand, StopFencingRecord } from '@holdfast/protocol/log';
import type { PolicyAnswer } from '../answer/policy-answer.ts';

/**
 * Tells the policy engine which resources have already had a node fenced for a failed stop. The records are in the
 * log, because that node may be the leader. They last until an operator cleans the resource up.
 */
export class StopFencings {
  readonly #context: ReadOnlyNode;
  readonly #reports: ReportRegistry;
  /** The records that this leader has decided on and that are not committed yet, by resource. */
  readonly #uncommitted = new Map<string, StopFencingRecord>();
  /** The resources that an operator has cleaned up, until the end of their record is proposed. */
  readonly #cleanedUp = new Set<string>();
  #isProposing = false;

  constructor(context: ReadOnlyNode, reports: ReportRegistry) {
    this.#context = context;
    this.#reports = reports;
  }

  /** Returns the input with the records. A record names its node only while that incarnation is yet to be fenced. */
  show(input: ClusterInformation): ClusterInformation {
    const { members } = this.#context.replica.state;
    const stopFencings = this.#records().map(({ resource, node, incarnation }) =>
      members.get(node)?.incarnation === incarnation ? { resource, node } : { resource },
    );
    return { ...input, status: { ...input.status, stopFencings } };
  }

  /** Records the fencings that the newest transition has decided on. */
  update({ stopFencings = [] }: PolicyAnswer): void {
    const { replica } = this.#context;
    for (const { resource, node } of stopFencings) {
      const incarnation = replica.state.members.get(node)?.incarnation ?? 0;
      this.#uncommitted.set(resource, { resource, node, incarnation });
    }
  }

  /** Takes note of an operator's cleanup of these history ids. Null stands for all. */
  cleanUp(ids: readonly (string | null)[]): void {
    for (const { resource } of this.#records())
      if (ids.some((id) => id === null || ownershipSubject(id).resource === resource))
        this.#cleanedUp.add(resource);
  }

  /** Returns the commands to propose. The caller reports the end of their proposal with `proposed`. */
  takeCommands(): ReplicatedCommand[] {
    const { state, facts } = this.#context.replica;
    if (this.#isProposing || this.#uncommitted.size + state.stopFencings.size === 0) return [];
    const isObsolete = (resource: string) =>
      this.#cleanedUp.has(resource) || facts.definitionOf(resource) === undefined;
    const commands: ReplicatedCommand[] = [
      ...[...this.#uncommitted.values()].map((record) => ({ kind: 'stopFencing', ...record }) as const),
      // A failed stop that the cleanup has not removed yet would get its node fenced as soon as the record is gone.
      ...[...state.stopFencings.keys()]
        .filter((resource) => isObsolete(resource) && !this.#hasFailedStop(resource))
        .map((resource) => ({ kind: 'stopFencingEnd', resource }) as const),
    ];
    this.#isProposing = commands.length > 0;
    return commands;
  }

  proposed(commands: readonly ReplicatedCommand[]): void {
    this.#isProposing = false;
    for (const command of commands) {
      if (command.kind === 'stopFencing') this.#uncommitted.delete(command.resource);
      if (command.kind === 'stopFencingEnd') this.#cleanedUp.delete(command.resource);
    }
  }

  #records(): StopFencingRecord[] {
    return [...this.#context.replica.state.stopFencings.values(), ...this.#uncommitted.values()];
  }

  #hasFailedStop(resource: string): boolean {
    return [...this.#context.replica.state.members.values()].some(({ name, status, incarnation }) => {
      const entry = status === 'admitted' ? this.#reports.current(name, incarnation) : undefined;
      return [...(entry?.histories.values() ?? [])].some(
        ({ id, operations }) =>
          ownershipSubject(id).resource === resource &&
          operations.some(
            (each) => each.operation === 'stop' && hasFailed(each.opStatus, each.rcCode, OCF.ok),
          ),
      );
    });
  }
}
