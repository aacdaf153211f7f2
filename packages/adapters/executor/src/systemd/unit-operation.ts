import type { Configuration } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import type { ProcedureContext } from '../agents/invocation.ts';
import type { SystemctlSession } from './systemctl-session.ts';
import type { UnitPermits } from './unit-permits.ts';

/** One operation on a unit, with what it needs from the host. */
export interface UnitOperation {
  readonly run: AgentRun;
  readonly name: string;
  readonly unitDirectory: string;
  readonly commandDirectory: string | undefined;
  readonly configuration: Configuration | undefined;
  readonly permits: UnitPermits;
  readonly session: SystemctlSession;
  readonly context: ProcedureContext;
}

export function isPastHalfTime({ context }: Pick<UnitOperation, 'context'>): boolean {
  return context.remainingMs() <= context.timeoutMs() / 2;
}
