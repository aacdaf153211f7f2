import { type Constraint, HoldfastError, parseScore, type Rule } from '@holdfast/model';
import { type PcsEdit, usageError } from './pcs-arguments.ts';
import { constraintsOf } from './pcs-constraint-references.ts';
import { idPart, type LocationSubject } from './pcs-location-subject.ts';
import { refuseUnknownOptions, valuesOf } from './pcs-nvpairs.ts';
import { roleOf } from './pcs-operations.ts';
import { freeId } from './pcs-resource-sets.ts';
import { refuseInner } from './pcs-resource-tree.ts';
import { readConditions } from './pcs-rule.ts';

const RULE_OPTIONS = ['id', 'role', 'score', 'score-attribute'];

/** Translates `location RESOURCE rule [NAME=VALUE]... CONDITION`. */
export function addLocationRule(subject: LocationSubject, words: readonly string[], force: boolean): PcsEdit {
  const { options, conditions } = split(words);
  refuseUnknownOptions('the constraint', Object.keys(options), [
    ...RULE_OPTIONS,
    'constraint-id',
    'resource-discovery',
  ]);
  const discovery = options['resource-discovery'];
  return {
    edit: (draft) => {
      if (subject.resource !== undefined) refuseInner(draft, subject.resource, force);
      const id = options['constraint-id'] ?? freeId(draft, `location-${idPart(subject)}`);
      if (draft.find(id)) throw new HoldfastError('CONFIG_EXISTS', { id });
      const rules = [ruleOf(options, conditions)];
      const same = constraintsOf(draft).find((each) => isDuplicate(each, subject, rules));
      if (same && !force)
        throw usageError(`${same.id} already defines this constraint; use --force to add a duplicate`);
      const other = discovery === undefined ? {} : { resourceDiscovery: discovery };
      draft.replace({
        kind: 'constraint',
        constraint: { kind: 'location', id, ...subject, sets: [], rules, ...other },
      });
    },
  };
}

/** Whether a location constraint has the same subject and rules, ignoring ids and scores. */
function isDuplicate(
  constraint: Constraint,
  { resource, pattern }: LocationSubject,
  rules: readonly Rule[],
): boolean {
  if (constraint.kind !== 'location' || constraint.rules.length === 0) return false;
  const meaning = (given: readonly Rule[]): string =>
    JSON.stringify(
      given.map(({ booleanOp = 'and', expressions }) => [
        expressions.length > 1 ? booleanOp : '',
        expressions,
      ]),
      (key, value) => (key === 'id' || key === 'score' ? undefined : value),
    );
  const isAbout = constraint.resource === resource && constraint.pattern === pattern;
  return isAbout && meaning(constraint.rules) === meaning(rules);
}

/** Translates `rule add CONSTRAINT-ID [NAME=VALUE]... CONDITION`. Undefined for other subcommands. */
export function addRule(command: string, [id = '', ...words]: readonly string[]): PcsEdit | undefined {
  if (command !== 'add') return undefined;
  const { options, conditions } = split(words);
  refuseUnknownOptions('a rule', Object.keys(options), RULE_OPTIONS);
  return {
    edit: (draft) => {
      const found = draft.find(id);
      if (found?.kind !== 'constraint' || found.constraint.kind !== 'location')
        throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'location constraint', id });
      // A constraint has either a node or rules, so the rule replaces the node and its score.
      const { node: _, score: __, ...constraint } = found.constraint;
      const rules = [...constraint.rules, ruleOf(options, conditions)];
      draft.replace({ ...found, constraint: { ...constraint, rules } });
    },
  };
}

function split(words: readonly string[]): {
  readonly options: Readonly<Record<string, string>>;
  readonly conditions: readonly string[];
} {
  const end = words.findIndex((each) => !/^[\w-]+=\S*$/.test(each));
  if (end < 0) throw usageError('the rule has no condition');
  return { options: valuesOf(words.slice(0, end)), conditions: words.slice(end) };
}

function ruleOf(options: Readonly<Record<string, string>>, conditions: readonly string[]): Rule {
  const { id, role, score = 'INFINITY', 'score-attribute': scoreAttribute } = options;
  if (options.score !== undefined && scoreAttribute !== undefined)
    throw usageError('score and score-attribute cannot be used together');
  if (parseScore(score) === undefined)
    throw usageError(`invalid score "${score}": expected a number or INFINITY`);
  if (role !== undefined && !/^(un)?promoted$|^master$|^slave$/i.test(role))
    throw usageError(`invalid rule role "${role}": expected Promoted or Unpromoted`);
  return {
    kind: 'rule',
    ...(id === undefined ? {} : { id }),
    ...(role === undefined ? {} : { role: roleOf(role) }),
    ...(scoreAttribute === undefined ? { score } : { scoreAttribute }),
    ...readConditions(conditions),
  };
}
