import type { ReferenceIndex } from './reference-index.ts';
import type { RuleContext } from './rule-context.ts';

/** The context for evaluating the attribute blocks and rules of one configuration. */
export interface EvaluationContext {
  readonly references: ReferenceIndex;
  readonly baseRule: RuleContext;
}
