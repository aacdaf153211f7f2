import type { ChangeOperation, EntityKey } from '@holdfast/model';
import type {
  PreviewAnswer,
  StateAnswer,
  StatusReport,
  TransitionAnswer,
  VersionReport,
} from '@holdfast/protocol';
import type { Permission } from './access-rules.ts';

/** A user who is subject to ACLs, with their permissions. */
export interface RestrictedUser {
  readonly user: string;
  readonly permissions: readonly Permission[];
  /** The parameters that agents mark as private. Queries about values need them. */
  readonly privateNames?: readonly string[];
}

/** An answer with a whole configuration, which only a user who may read everything can request. */
export type WholeAnswer =
  | { readonly kind: 'preview'; readonly value: PreviewAnswer }
  | { readonly kind: 'transition'; readonly value: TransitionAnswer }
  | { readonly kind: 'version'; readonly value: VersionReport };

/** An authorization query about one user and one configuration. */
export type AccessQuery =
  /** Requests the configuration filtered for the user, as JSON text. The result is null if nothing is hidden. */
  | {
      readonly kind: 'configuration';
      readonly counter: number;
      readonly revisions: readonly (readonly [EntityKey, number])[];
    }
  /** Authorizes a change. The result is its operations, with any parts that the user cannot see restored. */
  | { readonly kind: 'change'; readonly operations: readonly ChangeOperation[] }
  /** Like `change`, but for a preview, which needs no permission to write. */
  | { readonly kind: 'trial'; readonly operations: readonly ChangeOperation[] }
  /** Requests the answer without what the user may not see. The result is null if nothing is hidden. */
  | WholeAnswer
  /** Authorizes the operations that set or delete a permanent node attribute. */
  | {
      readonly kind: 'attribute';
      readonly node: string;
      readonly name: string;
      readonly operations: readonly ChangeOperation[];
    }
  /** Validates the XPaths of new ACL rules. */
  | { readonly kind: 'xpaths'; readonly rules: readonly Permission[] }
  /** Requests the status filtered for the user. */
  | { readonly kind: 'status'; readonly status: StatusReport }
  /** Requests the state that Pacemaker's tools display, filtered for the user. */
  | { readonly kind: 'state'; readonly state: StateAnswer }
  /** Checks for a right on the whole CIB or, with `section`, on every resource. */
  | { readonly kind: 'all'; readonly right: 'read' | 'write' | 'follow'; readonly section?: 'resources' }
  /** Checks for the right to change the operation history of one or all resources, or transient node attributes. */
  | {
      readonly kind: 'memory';
      readonly about: 'lrm_resource' | 'transient_attributes';
      readonly status: StatusReport;
      readonly resource?: string;
      readonly node?: string;
    };

/** The result of a query. `refused` names the denied action, and `error` holds a catalogue error. */
export type AccessVerdict =
  | { readonly kind: 'answer'; readonly value: unknown }
  | { readonly kind: 'refused'; readonly problem: string }
  | { readonly kind: 'error'; readonly error: unknown };
