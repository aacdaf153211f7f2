import type { AttributeBlock } from '@holdfast/model';
import type { ConfigurationDraft } from './configuration-draft.ts';
import { blocksOf, changeBlocks } from './resource-blocks.ts';

/**
 * Keeps a resource stopped until the given time, overriding any other target role. The expiry is a rule in the
 * configuration, so it takes effect even if the client has exited.
 * @param until in ISO 8601 format
 * @throws HoldfastError NO_SUCH_OBJECT
 */
export function stopUntil(draft: ConfigurationDraft, id: string, until: string): void {
  const set = timedStopId(id);
  const block: AttributeBlock = {
    id: set,
    score: 'INFINITY',
    rules: [
      {
        kind: 'rule',
        id: `${set}-rule`,
        booleanOp: 'and',
        expressions: [{ kind: 'date', id: `${set}-end`, operation: 'lt', end: until }],
      },
    ],
    pairs: [{ id: `${set}-target-role`, name: 'target-role', value: 'Stopped' }],
  };
  changeBlocks(draft, id, 'meta', (blocks) => [...blocks.filter((each) => each.id !== set), block]);
}

/** Removes the block added by `stopUntil`, whether or not it has expired. @throws HoldfastError NO_SUCH_OBJECT */
export function clearTimedStop(draft: ConfigurationDraft, id: string): void {
  const set = timedStopId(id);
  if (blocksOf(draft, id, 'meta').some((each) => each.id === set))
    changeBlocks(draft, id, 'meta', (blocks) => blocks.filter((each) => each.id !== set));
}

/** Returns the id of the meta block that `stopUntil` adds to a resource. */
export function timedStopId(id: string): string {
  return `cli-restart-${id}`;
}
