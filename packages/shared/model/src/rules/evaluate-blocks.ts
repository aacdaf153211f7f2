import type { AttributeBlock } from '../configuration/attributes.ts';
import { parseScore } from '../values/score.ts';
import { evaluateRule } from './evaluate-rule.ts';
import type { ReferenceIndex } from './reference-index.ts';
import type { RuleContext } from './rule-context.ts';

export interface EvaluateBlocksOptions {
  /** Resolves `id-ref`; without it, references are ignored. */
  readonly references?: ReferenceIndex | undefined;
  /** Id of a block that comes first whatever its score (`cib-bootstrap-options`). */
  readonly firstId?: string;
  /** A map to add the values to. Existing entries are not overwritten. */
  readonly into?: Map<string, string>;
}

/**
 * Evaluates attribute blocks to name/value pairs. Blocks whose rules pass are processed by descending score, with later
 * blocks first on a tie. The first value found for a name wins.
 */
export function evaluateBlocks(
  blocks: readonly AttributeBlock[],
  context: RuleContext,
  options: EvaluateBlocksOptions = {},
): Map<string, string> {
  const { references, firstId, into = new Map<string, string>() } = options;
  for (const block of sortBlocks(resolve(blocks, references), firstId)) {
    if (!block.rules.every((rule) => evaluateRule(rule, context))) continue;
    for (const listed of block.pairs) {
      const pair = references === undefined ? listed : references.pair(listed);
      if (pair?.name === undefined || pair.value === undefined) continue;
      // The legacy value `#default` restores the agent's or cluster's default, even over higher-scored blocks.
      if (pair.value === '#default') into.delete(pair.name);
      else if (!into.has(pair.name)) into.set(pair.name, pair.value);
    }
  }
  return into;
}

function resolve(
  blocks: readonly AttributeBlock[],
  references: ReferenceIndex | undefined,
): readonly AttributeBlock[] {
  if (references === undefined || blocks.every((block) => block.idRef === undefined)) return blocks;
  return blocks.flatMap((block) => references.block(block) ?? []);
}

function sortBlocks(
  blocks: readonly AttributeBlock[],
  firstId: string | undefined,
): readonly AttributeBlock[] {
  if (blocks.length < 2) return blocks;
  const reversed = [...blocks].reverse();
  // Fast path: usually no block has a score, so only their order matters.
  if (firstId === undefined && reversed.every(({ score }) => score === undefined)) return reversed;
  const rank = (block: AttributeBlock): number =>
    firstId !== undefined && block.id === firstId
      ? Number.MAX_SAFE_INTEGER
      : (parseScore(block.score ?? '0') ?? 0);
  return reversed.sort((a, b) => rank(b) - rank(a));
}
