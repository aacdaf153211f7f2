import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient } from '@holdfast/client';
import { type AttributeBlock, type Configuration, changeToJson, HoldfastError } from '@holdfast/model';
import { fetchConfiguration } from './edit-configuration.ts';
import { retryUntil } from './timed-edit.ts';

/**
 * Resource defaults in which a new cluster differs from Pacemaker; docs/nodes.md gives the reasons. An imported
 * configuration has its own `rsc_defaults` and so keeps its behaviour.
 */
const VALUES: Readonly<Record<string, string>> = {
  'resource-stickiness': '1',
  'start-retry-interval': '10s',
  'monitor-retries': '1',
};
const ID = 'rsc-options';

/** The `rsc_defaults` block that a new cluster starts with. */
export const INITIAL_RESOURCE_DEFAULTS: AttributeBlock = {
  id: ID,
  rules: [],
  pairs: Object.entries(VALUES).map(([name, value]) => ({ id: `${ID}-${name}`, name, value })),
};

/** Describes each default of a new cluster that `before` still has and `after` does not set. */
export function removedInitialDefaults(before: Configuration, after: Configuration): string[] {
  const pairsOf = ({ resourceDefaults }: Configuration) => resourceDefaults.flatMap(({ pairs }) => pairs);
  const remaining = new Set(pairsOf(after).map(({ name }) => name));
  return pairsOf(before)
    .filter(({ name = '', value }) => value !== undefined && VALUES[name] === value && !remaining.has(name))
    .map(
      ({ name, value }) =>
        `this removes ${name}=${value}, a default from "cluster init"; to keep it, add: rsc_defaults ${name}=${value}`,
    );
}

/** Returns true if the configuration has never been changed. Waits for a leader for at most `timeoutMs`. */
export async function isUnconfigured(client: ControlClient, timeoutMs: number): Promise<boolean> {
  const { counter } = await retryUntil(Date.now() + timeoutMs, () => fetchConfiguration(client));
  return counter === 0;
}

const ATTEMPTS = 20;
const PAUSE_MS = 500;

/** Writes the initial resource defaults into a new cluster, retrying until a leader is elected. */
export async function writeInitialDefaults(client: ControlClient): Promise<void> {
  const entity = { kind: 'resource-defaults', value: INITIAL_RESOURCE_DEFAULTS } as const;
  const change = changeToJson({ operations: [{ kind: 'put', entity }] });
  for (let attempt = 1; ; attempt++) {
    try {
      await client.change({ change });
      return;
    } catch (error) {
      const isEarly =
        error instanceof HoldfastError && ['NO_LEADER', 'NOT_A_MEMBER', 'TIMEOUT'].includes(error.code);
      if (!isEarly || attempt >= ATTEMPTS) throw error;
      await sleep(PAUSE_MS);
    }
  }
}
