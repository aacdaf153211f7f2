import type { ConfigurationDraft, Statement } from '@holdfast/formats';
import {
  type AttributeBlock,
  findIneffectiveSettings,
  HoldfastError,
  type Rule,
  type RuleExpression,
  validateConfiguration,
} from '@holdfast/model';
import {
  freshId,
  type PcsArguments,
  type PcsEdit,
  type PcsTranslation,
  SHOW_COMMANDS,
  sections,
  usageError,
} from './pcs-arguments.ts';
import { assignPairs, newBlock, type Pair, pairsOf, refuseUnknownOptions, valuesOf } from './pcs-nvpairs.ts';
import { freeId } from './pcs-resource-sets.ts';
import { readConditions } from './pcs-rule.ts';

/** For each statement keyword, the kind of option set and the id that pcs gives the first one. */
const SETS = {
  property: { kind: 'options', id: 'cib-bootstrap-options' },
  rsc_defaults: { kind: 'resource-defaults', id: 'rsc_defaults-meta_attributes' },
  op_defaults: { kind: 'operation-defaults', id: 'op_defaults-meta_attributes' },
} as const;
/** Properties that the cluster maintains itself. */
const READ_ONLY_PROPERTIES: readonly string[] = [
  'cluster-infrastructure',
  'dc-version',
  'have-watchdog',
  'last-lrm-refresh',
];
type Keyword = keyof typeof SETS;
type SetStatement = Extract<Statement, { readonly block: AttributeBlock }>;

/** Translates `pcs property`. Returns undefined for an unknown subcommand. */
export function pcsProperty({ words, options }: PcsArguments): PcsTranslation | undefined {
  const [command = '', ...args] = words;
  if (SHOW_COMMANDS.includes(command)) return { id: 'configure:show', argv: ['type:property'] };
  if (command !== 'set' && command !== 'unset') return undefined;
  if (args.length === 0) throw usageError(`property ${command}: a name is missing`);
  const pairs = pairsOf(command === 'set' ? args : args.map((each) => `${each}=`));
  const own = pairs.find(([name]) => READ_ONLY_PROPERTIES.includes(name));
  if (own) throw usageError(`${own[0]} is read-only: the cluster maintains it`);
  return { edit: (draft) => setProperties(draft, pairs, options.has('force')) };
}

/** Sets cluster properties, and removes those given without a value. */
export function setProperties(draft: ConfigurationDraft, pairs: readonly Pair[], force: boolean): void {
  const [first] = setsOf(draft, 'property');
  const missing = pairs.find(([name, value]) => value === null && !has(first, name));
  if (missing && !force) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'property', id: missing[0] });
  putPairs(draft, 'property', pairs);
  if (force) return;
  const given = pairs.flatMap(([name, value]) => (value === null ? [] : [name]));
  const { warnings } = validateConfiguration(draft.configuration());
  // An option without effect is valid. The edit warns about it.
  const valid = new Set(findIneffectiveSettings(draft.configuration()).map(({ problem }) => problem));
  const objection = warnings.find(
    ({ problem }) => !valid.has(problem) && given.some((name) => problem.split(/[\s:,]+/).includes(name)),
  );
  if (objection) throw usageError(`${objection.problem}; use --force to set it anyway`);
}

/** Translates `resource defaults` and `resource op defaults`. Undefined for an unknown subcommand. */
export function pcsDefaults(
  keyword: 'rsc_defaults' | 'op_defaults',
  words: readonly string[],
): PcsTranslation | undefined {
  const [command = '', action = '', ...rest] = words;
  if (SHOW_COMMANDS.includes(command)) return { id: 'configure:show', argv: [`type:${keyword}`] };
  if (command !== 'set') {
    const pairs = pairsOf(command === 'update' ? words.slice(1) : words);
    return { edit: (draft) => updateOnlySet(draft, keyword, pairs) };
  }
  switch (action) {
    case 'create':
      return createSet(keyword, rest);
    case 'delete':
    case 'remove':
      return { edit: (draft) => draft.delete(rest.map((id) => setById(draft, keyword, id).block.id ?? id)) };
    case 'update':
      return updateSet(keyword, rest);
    default:
      return undefined;
  }
}

function updateOnlySet(draft: ConfigurationDraft, keyword: Keyword, pairs: readonly Pair[]): void {
  const sets = setsOf(draft, keyword);
  if (sets.length > 1)
    throw usageError(
      `several sets of defaults exist (${sets.map(({ id }) => id).join(', ')}); ` +
        'select one with "defaults set update ID"',
    );
  putPairs(draft, keyword, pairs);
}

/** Translates `set create [id=ID] [score=SCORE] [meta NAME=VALUE...] [rule CONDITION]`. */
function createSet(keyword: Keyword, words: readonly string[]): PcsEdit {
  const { first, parts } = sections(words, ['meta', 'rule']);
  const { id, score, ...others } = valuesOf(first);
  refuseUnknownOptions('a set of defaults', Object.keys(others), ['id', 'score']);
  const conditions = parts.flatMap(([key, ...rest]) => (key === 'rule' ? rest : []));
  const [{ pairs = [] } = {}] = newBlock(
    pairsOf(parts.flatMap(([key, ...rest]) => (key === 'meta' ? rest : []))),
  );
  const found = conditions.length === 0 ? undefined : readConditions(conditions.join(' ').split(/\s+/));
  if (found) checkDefaultsRule(keyword, found, pairs.length > 0);
  const rules: Rule[] = found ? [{ kind: 'rule', score: 'INFINITY', ...found }] : [];
  return {
    edit: (draft) => {
      const own = id === undefined ? freeId(draft, SETS[keyword].id) : freshId(draft, id);
      const block = { id: own, ...(score === undefined ? {} : { score }), rules, pairs };
      draft.replace({ kind: SETS[keyword].kind, block });
    },
  };
}

type Conditions = Pick<Rule, 'expressions'>;

/** Only operation defaults may have rules about operations or node attributes. @throws HoldfastError USAGE */
function checkDefaultsRule(keyword: Keyword, rule: Conditions, hasValues: boolean): void {
  if (keyword === 'rsc_defaults' && (isAbout(rule, 'attribute') || isAbout(rule, 'operation')))
    throw usageError(
      'a rule for resource defaults can use resource and date expressions, but not op or node attributes',
    );
  if (!hasValues && isAbout(rule, 'attribute'))
    throw usageError(
      'a rule with a node attribute expression requires at least one value: add meta NAME=VALUE',
    );
}

function isAbout({ expressions }: Conditions, kind: RuleExpression['kind']): boolean {
  return expressions.some((each) => each.kind === kind || (each.kind === 'rule' && isAbout(each, kind)));
}

function updateSet(keyword: Keyword, [id = '', ...words]: readonly string[]): PcsEdit {
  const { parts } = sections(words, ['meta']);
  const pairs = pairsOf(parts.flatMap(([, ...rest]) => rest));
  return {
    edit: (draft) => {
      const found = setById(draft, keyword, id);
      const [block = found.block] = assignPairs([found.block], pairs);
      draft.replace({ ...found, block });
    },
  };
}

/** Sets values in the first set, as pcs does, or creates a set with the id that pcs would use. */
function putPairs(draft: ConfigurationDraft, keyword: Keyword, pairs: readonly Pair[]): void {
  const { kind, id } = SETS[keyword];
  const [first = { id, rules: [], pairs: [] }] = setsOf(draft, keyword);
  const [block] = assignPairs([first], pairs);
  if (block && (block.pairs.length > 0 || draft.find(first.id ?? ''))) draft.replace({ kind, block });
}

function setById(draft: ConfigurationDraft, keyword: Keyword, id: string): SetStatement {
  const found = draft.find(id);
  if (found?.kind === SETS[keyword].kind) return found;
  throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'set of defaults', id });
}

function setsOf(draft: ConfigurationDraft, keyword: Keyword): AttributeBlock[] {
  return draft
    .objects()
    .flatMap((each) => (each.kind === SETS[keyword].kind && 'block' in each ? [each.block] : []));
}

function has(block: AttributeBlock | undefined, name: string): boolean {
  return block?.pairs.some((each) => each.name === name) ?? false;
}
