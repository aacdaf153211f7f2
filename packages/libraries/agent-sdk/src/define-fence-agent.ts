import type { Parameters, ParameterValues } from './parameter.ts';

/** The parameters and logger available to a fence agent's action. */
export interface FenceContext<P extends Parameters> {
  readonly parameters: ParameterValues<P>;
  readonly log: (message: string) => void;
}

/** A fence agent. Actions throw AgentError on failure. If `off` returns, fencing counts as confirmed. */
export interface FenceAgent<P extends Parameters = Parameters> {
  readonly name: string;
  readonly shortText: string;
  readonly longText: string;
  readonly parameters: P;
  /** Powers the target off and returns only once that is confirmed. */
  readonly off: (context: FenceContext<P>, target: string) => Promise<void>;
  /** Powers the target on. Required for the `reboot` action. */
  readonly on?: (context: FenceContext<P>, target: string) => Promise<void>;
  readonly status: (context: FenceContext<P>, target: string) => Promise<'on' | 'off'>;
  /** Checks that the fence device itself responds. */
  readonly monitor: (context: FenceContext<P>) => Promise<void>;
  /** Returns the names of all targets. */
  readonly list?: (context: FenceContext<P>) => Promise<readonly string[]>;
}

/** Defines a fence agent. Parameter types are inferred from their definitions. */
export function defineFenceAgent<const P extends Parameters>(agent: FenceAgent<P>): FenceAgent<P> {
  return agent;
}
