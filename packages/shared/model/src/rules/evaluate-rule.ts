import type { OperationExpression, ResourceExpression, Rule, RuleExpression } from '../configuration/rule.ts';
import { parseDurationMs } from '../values/duration.ts';
import { evaluateAttribute } from './attribute-expression.ts';
import { datePosition } from './date-expression.ts';
import type { RuleContext } from './rule-context.ts';

/**
 * Returns whether a rule passes in a context. An empty `and` passes and an empty `or` does not. Evaluation does not
 * short-circuit, so that every date expression reports to `nextChange`.
 */
export function evaluateRule(rule: Rule, context: RuleContext): boolean {
  return evaluate(rule, context, 0, { left: MAX_EVALUATIONS });
}

/** Limit on nested rules and `id-ref` references. A deeper chain is treated as a loop. */
const MAX_DEPTH = 64;
/** Limit on evaluations, which repeated references could make exponential. Rules beyond it are false. */
const MAX_EVALUATIONS = 10_000;

interface Budget {
  left: number;
}

function evaluate(rule: Rule, context: RuleContext, depth: number, budget: Budget): boolean {
  if (depth > MAX_DEPTH || budget.left-- <= 0) return false;
  if (rule.idRef !== undefined) {
    const target = context.ruleById?.(rule.idRef);
    return target !== undefined && evaluate(target, context, depth + 1, budget);
  }
  const any = rule.booleanOp === 'or';
  let result = !any;
  for (const expression of rule.expressions) {
    const holds = evaluateExpression(expression, context, depth, budget);
    result = any ? result || holds : result && holds;
  }
  return result;
}

function evaluateExpression(
  expression: RuleExpression,
  context: RuleContext,
  depth: number,
  budget: Budget,
): boolean {
  switch (expression.kind) {
    case 'rule':
      return evaluate(expression, context, depth + 1, budget);
    case 'attribute':
      return evaluateAttribute(expression, context);
    case 'date':
      return !Number.isNaN(context.nowSeconds) && datePosition(expression, context) === 'within';
    case 'resource':
      return evaluateResource(expression, context);
    case 'operation':
      return evaluateOperation(expression, context);
  }
}

function evaluateResource(expression: ResourceExpression, context: RuleContext): boolean {
  const { resource } = context;
  if (resource === undefined) return false;
  return (
    (expression.class === undefined || expression.class === resource.standard) &&
    (expression.provider === undefined || expression.provider === resource.provider) &&
    (expression.type === undefined || expression.type === resource.agent)
  );
}

function evaluateOperation(expression: OperationExpression, context: RuleContext): boolean {
  const { operation } = context;
  if (operation === undefined || expression.name !== operation.name) return false;
  if (expression.interval === undefined) return true;
  const intervalMs = parseDurationMs(expression.interval);
  return intervalMs !== undefined && intervalMs === operation.intervalMs;
}
