import type { OperationDefinition } from '@holdfast/model';

/** An operation as configured for one resource (`op`), with its interval parsed. */
export interface OperationConfig {
  readonly id: string;
  readonly name: string;
  readonly intervalMs: number;
  readonly enabled: boolean;
  /** The definition as written (timeout, role, on-fail, ...), with its rules not yet evaluated. */
  readonly definition: OperationDefinition;
}
