import type { ConfigurationDraft } from '@holdfast/formats';
import { type LocationConstraint, parseScore } from '@holdfast/model';
import { type PcsEdit, refuseMalformed, usageError } from './pcs-arguments.ts';
import { addLocationRule } from './pcs-location-rule.ts';
import { idPart, type LocationSubject, subjectOf } from './pcs-location-subject.ts';
import { refuseUnknownOptions, valuesOf } from './pcs-nvpairs.ts';
import { refuseInner } from './pcs-resource-tree.ts';

/** Translates `RESOURCE prefers|avoids NODE[=SCORE]...`, `RESOURCE rule ...` and `add ID RESOURCE ...`. */
export function pcsLocation(words: readonly string[], force: boolean): PcsEdit {
  if (words[0] === 'add') return addLocation(words.slice(1), force);
  const [written = '', how, ...rest] = words;
  if (how === 'rule') return addLocationRule(subjectOf(written), rest, force);
  if ((how !== 'prefers' && how !== 'avoids') || rest.length === 0)
    throw usageError('usage: pcs constraint location RESOURCE prefers|avoids NODE[=SCORE]...');
  const subject = subjectOf(written);
  const added = rest.map((each) => {
    const [node = '', given = 'INFINITY'] = each.split('=');
    const score = how === 'prefers' ? given : given.startsWith('-') ? given.slice(1) : `-${given}`;
    return locationAt(`location-${idPart(subject)}-${node}-${score}`, subject, node, score);
  });
  // If a node is named more than once, the last score wins.
  const last = new Map(added.map((each) => [each.node, each]));
  return { edit: (draft) => putLocations(draft, subject, [...last.values()], force) };
}

/** Translates `add ID RESOURCE NODE SCORE [NAME=VALUE]...`. The score may also be given as `score=`. */
function addLocation(words: readonly string[], force: boolean): PcsEdit {
  const [id = '', written = '', node = '', ...rest] = words;
  if (rest.length === 0)
    throw usageError('usage: pcs constraint location add ID RESOURCE NODE SCORE [NAME=VALUE]...');
  const isFirst = !rest[0]?.includes('=');
  const given = valuesOf(isFirst ? rest.slice(1) : rest);
  const score = (isFirst ? rest[0] : given.score) ?? 'INFINITY';
  refuseUnknownOptions('the constraint', Object.keys(given), ['resource-discovery', 'score']);
  const subject = subjectOf(written);
  const discovery = given['resource-discovery'];
  const added = {
    ...locationAt(id, subject, node, score),
    ...(discovery === undefined ? {} : { resourceDiscovery: discovery }),
  };
  return { edit: (draft) => putLocations(draft, subject, [added], force) };
}

function locationAt(id: string, subject: LocationSubject, node: string, score: string): LocationConstraint {
  if (parseScore(score) === undefined)
    throw usageError(`invalid score "${score}": expected a number or INFINITY`);
  return { kind: 'location', id, ...subject, node, score, sets: [], rules: [] };
}

/** Adds location constraints, replacing any with the same id or the same resource and node. */
function putLocations(
  draft: ConfigurationDraft,
  { resource, pattern }: LocationSubject,
  added: readonly LocationConstraint[],
  force: boolean,
): void {
  if (resource !== undefined) refuseInner(draft, resource, force);
  const old = draft.objects().flatMap((each) => {
    if (each.kind !== 'constraint' || each.constraint.kind !== 'location') return [];
    const { constraint } = each;
    const isSame = constraint.resource === resource && constraint.pattern === pattern;
    const isReplaced = added.some(
      ({ id, node }) => id === constraint.id || (isSame && node === constraint.node),
    );
    return isReplaced ? [constraint.id] : [];
  });
  for (const { id } of added) {
    if (draft.find(id) && !old.includes(id)) throw usageError(`id ${id} is already in use`);
    refuseMalformed(id);
  }
  if (old.length > 0) draft.delete(old);
  for (const constraint of added) draft.replace({ kind: 'constraint', constraint });
}
