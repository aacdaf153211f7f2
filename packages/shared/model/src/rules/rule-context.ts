import type { Rule } from '../configuration/rule.ts';
import type { ReferenceIndex } from './reference-index.ts';

/** The context for evaluating the attribute blocks and rules of one configuration. */
export interface EvaluationContext {
  readonly references: ReferenceIndex;
  readonly baseRule: RuleContext;
}

/** The time at which date expressions are evaluated. */
export interface RuleTime {
  /** Epoch seconds. NaN if the result must not depend on a clock; every date expression is then false. */
  readonly nowSeconds: number;
  /** Seconds by which local time is ahead of UTC. @default 0 */
  readonly utcOffsetSeconds?: number;
}

/**
 * The facts that `evaluateRule` evaluates a rule against. An expression that needs an absent field is false.
 * `nextChange` is called with each time at which the result of a date expression will change.
 */
export interface RuleContext extends RuleTime {
  readonly nodeAttributes?: ReadonlyMap<string, string>;
  /** Role name in the current spelling (`Promoted`), for rules of location constraints. */
  readonly role?: string;
  /** Resource parameters and meta attributes, for `value-source`. */
  readonly params?: ReadonlyMap<string, string>;
  readonly meta?: ReadonlyMap<string, string>;
  readonly resource?: {
    readonly standard: string;
    readonly provider?: string | undefined;
    readonly agent: string;
  };
  readonly operation?: { readonly name: string; readonly intervalMs: number };
  /** Sub-matches of a location's resource pattern; `%0` is the whole match. */
  readonly submatches?: readonly string[];
  readonly ruleById?: (id: string) => Rule | undefined;
  readonly nextChange?: (epochSeconds: number) => void;
}
