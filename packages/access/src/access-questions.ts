import type { ChangeOperation, EntityKey } from '@holdfast/model';
import type { StatusReport } from '@holdfast/protocol';
import type { Permission } from './access-rules.ts';

/** A user whom the rules bind, and what they let it do. */
export interface BoundUser {
  readonly user: string;
  readonly permissions: readonly Permission[];
}

/** Question about one user and one configuration. */
export type AccessQuestion =
  /** The configuration as the user sees it, as the text of a revisioned one; null: all of it. */
  | {
      readonly kind: 'configuration';
      readonly counter: number;
      readonly revisions: readonly (readonly [EntityKey, number])[];
    }
  /** The operations that the user means, with what it does not see put back. */
  | { readonly kind: 'change'; readonly operations: readonly ChangeOperation[] }
  /** The status as the user sees it. */
  | { readonly kind: 'status'; readonly status: StatusReport }
  /** Right to do that to everything. `resources`: to every resource by itself. */
  | { readonly kind: 'all'; readonly right: 'read' | 'write' | 'follow'; readonly section?: 'resources' }
  /** Right to change what members remember of resources, or of one, or attributes that end with a boot. */
  | {
      readonly kind: 'memory';
      readonly about: 'lrm_resource' | 'transient_attributes';
      readonly status: StatusReport;
      readonly resource?: string;
      readonly node?: string;
    };

/** `refused` says what the user may not do; `error` is one of the catalogue. */
export type AccessVerdict =
  | { readonly kind: 'answer'; readonly value: unknown }
  | { readonly kind: 'refused'; readonly problem: string }
  | { readonly kind: 'error'; readonly error: unknown };
