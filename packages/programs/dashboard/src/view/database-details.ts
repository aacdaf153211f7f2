import type { ProcedureView } from './action-result.ts';

/** The replicated databases of a cluster, in the words of `holdfast db status`. */
export interface DatabaseReading {
  /** Null if the cluster does not give its state to this user. */
  readonly databases: readonly DatabaseDetails[] | null;
  /** The warning for an answer that no leader confirms; absent if one does. */
  readonly staleness?: string;
}

export interface DatabaseDetails {
  readonly id: string;
  /** What a commit waits for, or the votes of a replica set. The text is empty if neither is known. */
  readonly summary: Finding;
  readonly instances: readonly InstanceDetails[];
  /** The obstacles, the nodes that are safe to lose, notes, and past promotions. */
  readonly findings: readonly Finding[];
  /** Whether `db switchover` and `db restart` apply. They check their own preconditions in the preview. */
  readonly hasProcedures: boolean;
  /** Set while the cluster has the constraints of a `db` command, wherever that was started. */
  readonly isHeld?: true;
  readonly procedure?: ProcedureView;
}

export interface InstanceDetails {
  readonly node: string;
  readonly role: string;
  /** The lag, the state of the replication and a pending restart, as far as the instance reports them. */
  readonly facts: readonly string[];
  readonly position?: string;
  readonly isPrimary: boolean;
}

export interface Finding {
  readonly text: string;
  readonly isBad: boolean;
}
