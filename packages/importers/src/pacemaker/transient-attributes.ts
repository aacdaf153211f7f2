import type { ClusterStatus } from '@holdfast/model';
import type { NodeAttribute } from '../import-result.ts';

/** Attributes that Pacemaker uses internally to track nodes and failures. */
const PACEMAKER_INTERNAL = /^(#|fail-count-|last-failure-|(shutdown|terminate|probe_complete)$)/;

/**
 * Returns the transient node attributes, chiefly promotion scores. Many agents set these only on start or promote, so a
 * running primary that is taken over would otherwise have no score and be demoted.
 */
export function transientAttributes({ nodes }: ClusterStatus): NodeAttribute[] {
  return nodes.flatMap(({ name: node, transientAttributes: blocks }) =>
    blocks.flatMap(({ pairs }) =>
      pairs.flatMap(({ name, value }) =>
        name === undefined || value === undefined || PACEMAKER_INTERNAL.test(name)
          ? []
          : [{ node, name, value }],
      ),
    ),
  );
}
