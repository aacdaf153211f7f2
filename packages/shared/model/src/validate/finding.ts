import type { EntityKey } from '../change/entity.ts';

/** An error or warning from validating a configuration. */
export interface Finding {
  /** An `error` prevents a change from being applied; a `warning` is only reported. */
  readonly level: 'error' | 'warning';
  /** The top-level object that has the problem. */
  readonly entity: EntityKey;
  /** Id of the innermost object that has the problem, for display. */
  readonly id: string;
  /** Description of the problem, as a sentence fragment. */
  readonly problem: string;
}

/** Callback that receives the findings for one entity. */
export type Report = (level: Finding['level'], id: string, problem: string) => void;
