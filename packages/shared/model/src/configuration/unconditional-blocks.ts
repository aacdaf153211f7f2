import { parseScore } from '../values/score.ts';
import type { AttributeBlock } from './attributes.ts';
import type { Configuration } from './configuration.ts';
import type { Resource } from './resource.ts';

/** Looks up a block by id, to resolve `id-ref` references. */
export type BlockById = (id: string) => AttributeBlock | undefined;

export interface UnconditionalBlocksOptions {
  /** Id of a block that takes precedence regardless of its score (`cib-bootstrap-options`). */
  readonly firstId?: string;
  /** Resolves `id-ref` blocks. If absent, such blocks are skipped. */
  readonly blockById?: BlockById;
}

/**
 * Returns the blocks that have no rules, for reading attributes without the policy engine. They are sorted by
 * precedence as in the policy engine: highest score first, and the later block first on a tie. For each name, the first
 * value wins.
 */
export function unconditionalBlocks(
  blocks: readonly AttributeBlock[],
  { firstId, blockById }: UnconditionalBlocksOptions = {},
): AttributeBlock[] {
  const found: AttributeBlock[] = [];
  for (const written of blocks) {
    const block = written.idRef === undefined ? written : blockById?.(written.idRef);
    if (block !== undefined && block.rules.length === 0) found.unshift(block);
  }
  const rank = ({ id, score }: AttributeBlock): number =>
    firstId !== undefined && id === firstId ? Number.MAX_SAFE_INTEGER : (parseScore(score ?? '0') ?? 0);
  return found.length < 2 ? found : found.sort((a, b) => rank(b) - rank(a));
}

/** Returns a lookup by id of the meta and parameter blocks of resources and templates, built on first use. */
export function resourceBlocks({ resources, templates }: Configuration): BlockById {
  let byId: Map<string, AttributeBlock> | undefined;
  return (id) => {
    if (byId === undefined) {
      byId = new Map();
      for (const owner of [...templates, ...resources.flatMap(withParts)]) {
        for (const block of [...owner.meta, ...owner.params]) {
          if (block.id !== undefined) byId.set(block.id, block);
        }
      }
    }
    return byId.get(id);
  };
}

function withParts(resource: Resource): Resource[] {
  switch (resource.kind) {
    case 'primitive':
      return [resource];
    case 'group':
      return [resource, ...resource.members];
    case 'clone':
      return [resource, ...withParts(resource.child)];
    case 'bundle':
      return resource.child ? [resource, resource.child] : [resource];
  }
}

/** Returns an attribute's unconditional value, ignoring the blocks that have rules. */
export function plainValue(blocks: readonly AttributeBlock[], name: string): string | undefined {
  for (const block of unconditionalBlocks(blocks)) {
    const pair = block.pairs.find((each) => each.name === name);
    if (pair?.value !== undefined) return pair.value;
  }
  return undefined;
}
