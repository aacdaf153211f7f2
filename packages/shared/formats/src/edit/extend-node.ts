import type { AttributeBlock } from '@holdfast/model';
import type { WrittenNode } from '../crm-syntax/statement.ts';
import { setInBlocks } from './edit-attributes.ts';

/**
 * Merges a `node` statement into an existing node, keeping the node's id. A node exists as soon as it has joined, so
 * the statement adds to its settings instead of being rejected as a duplicate.
 */
export function extendNode(before: WrittenNode, written: WrittenNode): WrittenNode {
  const { id = written.id, name } = before;
  return {
    ...before,
    ...written,
    ...(id === undefined ? {} : { id }),
    name,
    attributes: withAll(before.attributes, written.attributes),
    utilization: withAll(before.utilization, written.utilization),
  };
}

function withAll(
  before: readonly AttributeBlock[],
  written: readonly AttributeBlock[],
): readonly AttributeBlock[] {
  if (before.length === 0) return written;
  let blocks = before;
  for (const block of written) {
    if (block.rules.length > 0 || block.idRef !== undefined) blocks = [...blocks, block];
    else for (const { name = '', value = '' } of block.pairs) blocks = setInBlocks(blocks, name, value);
  }
  return blocks;
}
