import type { ControlClient } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import {
  type AskAgent,
  type CostKind,
  consentError,
  currentCosts,
  describeCost,
  type PlannedChange,
  type PlannedCost,
} from '@holdfast/replication';
import type { Preview } from '../configuration/change-preview.ts';
import type { DatabaseState } from './database-state.ts';

/** A node that hangs must not hold up the command that moves the primary away from it. Milliseconds. */
const ANSWER_MS = 10_000;

/** Returns what a step of a `db` command would cost its database. */
export function costsOfStep(
  client: ControlClient,
  { id, information }: DatabaseState,
  change: PlannedChange,
): Promise<PlannedCost[]> {
  return currentCosts(information, new Map([[id, change]]), askThrough(client), Date.now());
}

/** Returns what the transitions from one state of the cluster to another would cost its databases. */
export async function costsOfPreview(
  client: Pick<ControlClient, 'databaseSetup'>,
  { now, after }: Preview,
): Promise<PlannedCost[]> {
  const { databaseChanges } = await import('@holdfast/what-if');
  const information = { ...now, configuration: after.configuration };
  return currentCosts(information, databaseChanges(now, after), askThrough(client), Date.now());
}

/** Returns a warning for each cost, provided that all are accepted. @throws HoldfastError CONSENT_REQUIRED */
export function requireConsent(costs: readonly PlannedCost[], accepted: readonly CostKind[]): string[] {
  const error = consentError(costs, accepted);
  if (error) throw error;
  return costs.map(describeCost);
}

/** Returns the part of a request's body that gives consent. */
export function acceptance(accept: readonly CostKind[] = []): { readonly accept?: readonly CostKind[] } {
  return accept.length > 0 ? { accept } : {};
}

/** A user who may not run the agent gets no answer. */
function askThrough(client: Pick<ControlClient, 'databaseSetup'>): AskAgent {
  return async (request) => {
    try {
      return (await client.databaseSetup(request, { timeoutMs: ANSWER_MS })).output;
    } catch (error) {
      if (error instanceof HoldfastError) return undefined;
      throw error;
    }
  };
}
