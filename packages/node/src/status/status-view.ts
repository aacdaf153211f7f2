import type { ReadOnlyNode } from '../read-only-node.ts';

/** What status code may read of a node. */
export type StatusView = ReadOnlyNode;
