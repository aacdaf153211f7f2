import type { ReadOnlyNode } from '@holdfast/cluster-state';

/** What status code may read of a node. */
export type StatusView = ReadOnlyNode;
