import type { ConfigurationDraft } from '@holdfast/formats';
import { type Constraint, HoldfastError, parseBoolean, parseScore } from '@holdfast/model';
import { type PcsEdit, usageError } from './pcs-arguments.ts';
import { refuseUnknownOptions, valuesOf } from './pcs-nvpairs.ts';
import { roleOf } from './pcs-operations.ts';
import { buildSets, freeId, readSets } from './pcs-resource-sets.ts';
import { refuseInner } from './pcs-resource-tree.ts';

const ACTIONS = ['start', 'stop', 'promote', 'demote'];
const ROLES = ['started', 'stopped', 'master', 'slave', 'promoted', 'unpromoted'];
const KINDS = ['Optional', 'Mandatory', 'Serialize'];
const POLICIES = ['demote', 'fence', 'freeze', 'stop'];

/** Translates `order [ACTION] FIRST then [ACTION] THEN [NAME=VALUE]...` and `order set ...`. */
export function addOrder(words: readonly string[], force: boolean): PcsEdit {
  if (words[0] === 'set') return orderOfSets(words, force);
  const at = words.indexOf('then');
  const behind = words.slice(at + 1).filter((each) => !each.includes('='));
  // Puppet's module appends the default score, as pcs 0.9 allowed.
  if (behind.length === 3 && behind[2] === 'INFINITY') behind.pop();
  const [first, then] = [
    parseQualifiedResource(words.slice(0, Math.max(0, at)), ACTIONS),
    parseQualifiedResource(behind, ACTIONS),
  ];
  if (at < 0 || !first || !then)
    throw usageError('usage: pcs constraint order [ACTION] FIRST then [ACTION] THEN [NAME=VALUE]...');
  const given = valuesOf(words.slice(at + 1).filter((each) => each.includes('=')));
  refuseUnknownOptions('an order constraint', Object.keys(given), [
    'id',
    'kind',
    'require-all',
    'score',
    'symmetrical',
  ]);
  const constraint = {
    kind: 'order',
    id: `order-${first.id}-${then.id}-${given.kind ?? given.score ?? 'mandatory'}`,
    first: first.id,
    firstAction: first.word ?? 'start',
    then: then.id,
    thenAction: then.word ?? 'start',
    ...orderOptions(given),
    sets: [],
  } as const;
  const isSame = (each: Constraint): boolean =>
    each.kind === 'order' &&
    each.first === constraint.first &&
    each.then === constraint.then &&
    (each.firstAction ?? 'start') === constraint.firstAction &&
    (each.thenAction ?? 'start') === constraint.thenAction;
  return {
    edit: (draft) => {
      refuseOneGroup(draft, [first.id, then.id]);
      putConstraint(draft, constraint, given, [first.id, then.id], force ? undefined : isSame);
    },
  };
}

/** Rejects an order between members of one group, which already orders them. @throws HoldfastError USAGE */
function refuseOneGroup(draft: ConfigurationDraft, ids: readonly string[]): void {
  for (const id of ids) {
    const parent = draft.parentOf(id);
    if (parent?.kind !== 'group') continue;
    const other = ids.find((each) => each !== id && parent.group.members.includes(each));
    if (other)
      throw usageError(`${id} and ${other} are in the same group, which already defines their order`);
  }
}

function orderOfSets(words: readonly string[], force: boolean): PcsEdit {
  const written = readSets(words, ['id', 'kind', 'symmetrical']);
  const options = orderOptions(written.options);
  return {
    edit: (draft) => {
      refuseOneGroup(
        draft,
        written.sets.flatMap(({ members }) => members),
      );
      const constraint = { kind: 'order', ...buildSets(draft, 'order', written, force), ...options } as const;
      draft.replace({ kind: 'constraint', constraint });
    },
  };
}

/** Validates the options of an ordering. A legacy score of 0 means Optional; any other score means Mandatory. */
function orderOptions(given: Readonly<Record<string, string>>): {
  orderKind?: string;
  symmetrical?: string;
  requireAll?: string;
} {
  const { score, symmetrical, 'require-all': requireAll } = given;
  const kind = given.kind ?? (score !== undefined && parseScore(score) === 0 ? 'Optional' : undefined);
  if (score !== undefined && given.kind !== undefined)
    throw usageError('kind and score cannot be used together');
  const orderKind = KINDS.find((each) => each.toLowerCase() === kind?.toLowerCase());
  if (kind !== undefined && orderKind === undefined)
    throw usageError(`invalid kind "${kind}": expected one of ${KINDS.join(', ')}`);
  if (score !== undefined) scoreOf(score);
  for (const each of [symmetrical, requireAll])
    if (each !== undefined && parseBoolean(each) === undefined)
      throw usageError(`invalid boolean "${each}": expected true or false`);
  return {
    ...(orderKind === undefined ? {} : { orderKind }),
    ...(symmetrical === undefined ? {} : { symmetrical }),
    ...(requireAll === undefined ? {} : { requireAll }),
  };
}

/** Translates `colocation add [ROLE] RESOURCE with [ROLE] RESOURCE [SCORE] [NAME=VALUE]...` and `set ...`. */
export function addColocation(words: readonly string[], force: boolean): PcsEdit {
  if (words[0] === 'set') return colocationOfSets(words, force);
  const rest = words[0] === 'add' ? words.slice(1) : words;
  const at = rest.indexOf('with');
  const behind = rest.slice(at + 1).filter((each) => !each.includes('='));
  const one = parseQualifiedResource(rest.slice(0, Math.max(0, at)), ROLES);
  const length = ROLES.includes(behind[0]?.toLowerCase() ?? '') && behind.length > 1 ? 2 : 1;
  const other = parseQualifiedResource(behind.slice(0, length), ROLES);
  if (at < 0 || !one || !other || behind.length > length + 1)
    throw usageError('usage: pcs constraint colocation add [ROLE] RESOURCE with [ROLE] RESOURCE [SCORE]');
  const given = valuesOf(rest.slice(at + 1).filter((each) => each.includes('=')));
  refuseUnknownOptions('a colocation constraint', Object.keys(given), [
    'id',
    'influence',
    'node-attribute',
    'rsc-role',
    'score',
    'with-rsc-role',
  ]);
  const score = scoreOf(given.score ?? behind[length]);
  // A role keyword on one side makes `Started` explicit on the other, as in pcs. An option sets only its own side.
  const implied = one.word === undefined && other.word === undefined ? undefined : 'started';
  const role = colocationRole(given['rsc-role'], one.word, implied);
  const withRole = colocationRole(given['with-rsc-role'], other.word, implied);
  const constraint = {
    kind: 'colocation',
    id: `colocation-${one.id}-${other.id}-${behind[length] ?? 'INFINITY'}`,
    score,
    resource: one.id,
    withResource: other.id,
    ...(role === undefined ? {} : { role }),
    ...(withRole === undefined ? {} : { withRole }),
    ...(given.influence === undefined ? {} : { influence: given.influence }),
    ...(given['node-attribute'] === undefined ? {} : { nodeAttribute: given['node-attribute'] }),
    sets: [],
  } as const;
  const isSame = (each: Constraint): boolean =>
    each.kind === 'colocation' &&
    each.resource === one.id &&
    each.withResource === other.id &&
    roleOf(each.role ?? 'started') === (role ?? 'Started') &&
    roleOf(each.withRole ?? 'started') === (withRole ?? 'Started');
  return {
    edit: (draft) => putConstraint(draft, constraint, given, [one.id, other.id], force ? undefined : isSame),
  };
}

/** Returns the role of one side of a colocation. @throws HoldfastError USAGE for an unknown or contradictory role */
function colocationRole(option?: string, keyword?: string, implied?: string): string | undefined {
  if (option !== undefined && !ROLES.includes(option.toLowerCase()))
    throw usageError(`invalid role "${option}": expected Started, Stopped, Promoted or Unpromoted`);
  if (option !== undefined && keyword !== undefined && roleOf(option) !== roleOf(keyword))
    throw usageError(`the roles "${keyword}" and "${option}" are given for the same resource`);
  const written = option ?? keyword ?? implied;
  return written === undefined ? undefined : roleOf(written);
}

function colocationOfSets(words: readonly string[], force: boolean): PcsEdit {
  const written = readSets(words, ['id', 'score']);
  const score = scoreOf(written.options.score);
  return {
    edit: (draft) => {
      const placed = buildSets(draft, 'colocation', written, force);
      const constraint = { kind: 'colocation', ...placed, score } as const;
      draft.replace({ kind: 'constraint', constraint });
    },
  };
}

function scoreOf(written = 'INFINITY'): string {
  if (parseScore(written) === undefined)
    throw usageError(`invalid score "${written}": expected a number or INFINITY`);
  return written;
}

/** Translates `ticket add TICKET [ROLE] RESOURCE [NAME=VALUE]...` and `ticket set ...`, else undefined. */
export function addTicket([command, ...words]: readonly string[], force: boolean): PcsEdit | undefined {
  if (command === 'set') return ticketOfSets([command, ...words], force);
  if (command !== 'add') return undefined;
  const [ticket = '', ...rest] = words;
  const subject = parseQualifiedResource(
    rest.filter((each) => !each.includes('=')),
    ROLES,
  );
  if (!subject) throw usageError('usage: pcs constraint ticket add TICKET [ROLE] RESOURCE [NAME=VALUE]...');
  const given = valuesOf(rest.filter((each) => each.includes('=')));
  refuseUnknownOptions('a ticket constraint', Object.keys(given), ['id', 'loss-policy']);
  const role = subject.word === undefined ? undefined : roleOf(subject.word);
  const constraint = {
    kind: 'ticket',
    id: ['ticket', ticket, subject.id, ...(role ? [role] : [])].join('-'),
    ticket,
    resource: subject.id,
    ...(role === undefined ? {} : { role }),
    ...lossPolicy(given),
    sets: [],
  } as const;
  const isSame = (each: Constraint): boolean =>
    each.kind === 'ticket' && each.ticket === ticket && each.resource === subject.id && each.role === role;
  return {
    edit: (draft) => putConstraint(draft, constraint, given, [subject.id], force ? undefined : isSame),
  };
}

function ticketOfSets(words: readonly string[], force: boolean): PcsEdit {
  const written = readSets(words, ['id', 'loss-policy', 'ticket']);
  const { ticket } = written.options;
  if (ticket === undefined) throw usageError('setoptions ticket=TICKET is missing');
  const policy = lossPolicy(written.options);
  return {
    edit: (draft) => {
      const constraint = {
        kind: 'ticket',
        ...buildSets(draft, 'ticket', written, force),
        ticket,
        ...policy,
      } as const;
      draft.replace({ kind: 'constraint', constraint });
    },
  };
}

function lossPolicy({ 'loss-policy': lossPolicy }: Readonly<Record<string, string>>): {
  lossPolicy?: string;
} {
  if (lossPolicy === undefined) return {};
  if (!POLICIES.includes(lossPolicy))
    throw usageError(`invalid loss-policy "${lossPolicy}": expected one of ${POLICIES.join(', ')}`);
  return { lossPolicy };
}

/** Parses `[KEYWORD] RESOURCE`, where the keyword is one of `known`. Returns undefined on a mismatch. */
function parseQualifiedResource(
  words: readonly string[],
  known: readonly string[],
): { readonly id: string; readonly word?: string } | undefined {
  const [first, second] = words;
  if (first === undefined || words.length > 2) return undefined;
  if (second === undefined) return { id: first };
  return known.includes(first.toLowerCase()) ? { id: second, word: first.toLowerCase() } : undefined;
}

/** Adds a constraint unless `isSame` finds a duplicate. `given.id` overrides the constraint's default id. */
function putConstraint(
  draft: ConfigurationDraft,
  constraint: Constraint,
  given: { readonly id?: string },
  resources: readonly string[],
  isSame: ((each: Constraint) => boolean) | undefined,
): void {
  for (const each of resources) refuseInner(draft, each, isSame === undefined);
  const found = draft.objects().find((each) => each.kind === 'constraint' && isSame?.(each.constraint));
  if (found?.kind === 'constraint')
    throw usageError(
      `${found.constraint.id} already defines this constraint; use --force to add a duplicate`,
    );
  const { id = freeId(draft, constraint.id) } = given;
  if (draft.find(id)) throw new HoldfastError('CONFIG_EXISTS', { id });
  draft.replace({ kind: 'constraint', constraint: { ...constraint, id } });
}
