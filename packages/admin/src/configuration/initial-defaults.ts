import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient } from '@holdfast/client';
import { type AttributeBlock, changeToJson, HoldfastError } from '@holdfast/model';

/**
 * Resource defaults in which a new cluster differs from Pacemaker; docs/operations.md gives the reasons. An imported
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
