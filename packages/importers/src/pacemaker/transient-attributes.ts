import type { ClusterStatus } from '@holdfast/model';
import type { NodeAttribute } from '../import-result.ts';

/** Attributes by which Pacemaker itself keeps track of nodes and failures. */
const OWN = /^(#|fail-count-|last-failure-|(shutdown|terminate|probe_complete)$)/;

/**
 * Attributes of nodes until their next boot: above all promotion scores. Many agents set theirs when they start or
 * promote, so that a primary which is taken over as it is would have none, and be demoted.
 */
export function transientAttributes({ nodes }: ClusterStatus): NodeAttribute[] {
  return nodes.flatMap(({ name: node, transientAttributes: blocks }) =>
    blocks.flatMap(({ pairs }) =>
      pairs.flatMap(({ name, value }) =>
        name === undefined || value === undefined || OWN.test(name) ? [] : [{ node, name, value }],
      ),
    ),
  );
}
