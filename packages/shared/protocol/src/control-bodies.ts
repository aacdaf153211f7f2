import type {
  ChangeOperation,
  ClusterInformation,
  Configuration,
  ConfigurationChange,
} from '@holdfast/model';
import type { ChangeVerdict } from './change-verdict.ts';
import type { ChangeOptions } from './control.ts';

/** Response of GET /v1/configuration. */
export interface ConfigurationAnswer {
  readonly configuration: Configuration;
  /** The number of changes applied so far. */
  readonly counter: number;
  /** The revision of each entity, in the order in which `configuration` lists them. */
  readonly revisions: readonly number[];
}

/** Body of POST /v1/configuration for a change that is sent whole. */
export interface ChangeRequest extends ChangeOptions {
  readonly change: ConfigurationChange;
  /** A description of the request, for the audit record. */
  readonly origin: string;
}

/** Body of POST /v1/configuration/parts. Parts are sent in order, and may be sent again. */
export interface StageRequest {
  /** A unique id of the change, chosen by the client. */
  readonly staged: string;
  /** The zero-based part number. */
  readonly part: number;
  readonly operations: readonly ChangeOperation[];
}

/** Body of POST /v1/configuration that applies the uploaded parts of a change. */
export interface StagedChangeRequest extends ChangeOptions {
  /** The id under which the parts were uploaded. */
  readonly staged: string;
  /** The number of parts. */
  readonly parts: number;
  /** A description of the request, for the audit record. */
  readonly origin: string;
}

/** Response of POST /v1/configuration. */
export interface ChangeAnswer extends ChangeVerdict {
  /** The configuration's `counter` after the change. */
  readonly revision: number;
  /** The index of the change in the replicated log; absent after a dry run. */
  readonly index?: number;
  readonly dryRun?: true;
}

/** Body of POST /v1/preview. */
export interface PreviewRequest {
  /** If absent, only the current state is returned. */
  readonly change?: ConfigurationChange;
  /**
   * Returns the node's own copy of the state, which needs no leader and may be outdated. It has the operations and fail
   * counts of that node only. It cannot be combined with `change`.
   */
  readonly local?: boolean;
}

/** Response of GET /v1/explain. */
export interface ExplainAnswer {
  /** The id of the transition that is explained. */
  readonly transition: string;
  /** One line per decision. */
  readonly summary: readonly string[];
  /** Why a resource or instance is stopped or blocked, by its id. */
  readonly reasons: Readonly<Record<string, string>>;
  /** The scores and decisions of the policy engine. The structure depends on the leader's version. */
  readonly explanation: unknown;
}

/** Response of GET /v1/transition. */
export interface TransitionAnswer {
  readonly id: string;
  readonly input: ClusterInformation;
  /** The result of the policy engine, with the graph of actions. The structure depends on the leader's version. */
  readonly answer: unknown;
  /** The version of the nodes' reports from which the transition was computed. */
  readonly reportsVersion: number;
  /** Epoch milliseconds. */
  readonly atMs: number;
}
