import { type Entity, entityKey } from '../change/entity.ts';
import type { AttributeBlock } from '../configuration/attributes.ts';
import type { Configuration } from '../configuration/configuration.ts';
import type { Constraint, ResourceSet } from '../configuration/constraint.ts';
import {
  availabilityObstacle,
  chosenGuarantee,
  fencesOnFailure,
  GUARANTEE,
} from '../configuration/guarantee.ts';
import { primitivesOf, resourceParts } from '../configuration/primitives-of.ts';
import type { ResolutionContext } from '../configuration/resolution.ts';
import { ResolvedResources } from '../configuration/resolved-resources.ts';
import type { Resource } from '../configuration/resource.ts';
import { plainValue } from '../configuration/unconditional-blocks.ts';
import { isTrue } from '../values/boolean.ts';
import { INFINITY_SCORE, scoreOr } from '../values/score.ts';
import type { Finding } from './finding.ts';

const SETTING = `${GUARANTEE}=availability`;

/** Whether a primitive has chosen availability, by its id. */
type Choices = ReadonlyMap<string, boolean>;

/** Returns true if a resource, template or default sets the meta attribute `guarantee` in any way. */
export function mentionsGuarantee(configuration: Configuration): boolean {
  const { resources, templates, resourceDefaults } = configuration;
  const { context } = ResolvedResources.of(configuration);
  const mentions = (block: AttributeBlock) => valuesIn(block, context).length > 0;
  const hasIt = (top: (typeof resources | typeof templates)[number]) =>
    resourceParts(top).some(({ meta }) => meta.some(mentions));
  return resourceDefaults.some(mentions) || templates.some(hasIt) || resources.some(hasIt);
}

/**
 * Finds the uses of `guarantee=availability` that rule 30 forbids. Like `findProposalErrors`, it runs only when a change
 * is proposed, but on the whole result, because any object may be the last part of a forbidden combination.
 */
export function findGuaranteeErrors(configuration: Configuration): Finding[] {
  if (!mentionsGuarantee(configuration)) return [];
  const { resources, templates, resourceDefaults, operationDefaults, constraints } = configuration;
  const { context } = ResolvedResources.of(configuration);
  const choices: Choices = new Map(
    resources.flatMap((top) =>
      primitivesOf(top).map((each) => [each.id, chosenGuarantee(top, each, context) === 'availability']),
    ),
  );
  const findings: Finding[] = [];
  const refuse = (entity: Entity, id: string, problem: string | undefined) => {
    if (problem)
      findings.push({ level: 'error', entity: entityKey(entity), id, problem: `${id}: ${problem}` });
  };
  for (const value of resourceDefaults)
    if (valuesIn(value, context).includes('availability'))
      refuse(
        { kind: 'resource-defaults', value },
        value.id ?? 'rsc_defaults',
        `${SETTING} cannot be a default, because it lets a resource run twice; set it on each resource or group`,
      );
  for (const value of templates)
    refuse({ kind: 'template', value }, value.id, indirectUse(value.meta, context));
  for (const value of resources) {
    const entity = { kind: 'resource', value } as const;
    for (const { id, meta } of resourceParts(value)) refuse(entity, id, indirectUse(meta, context));
    refuse(entity, value.id, resourceProblem(value, choices, context));
  }
  if (![...choices.values()].includes(true)) return findings;
  for (const value of operationDefaults)
    if (fencesOnFailure([value], context))
      refuse(
        { kind: 'operation-defaults', value },
        value.id ?? 'op_defaults',
        `on-fail=fence cannot be a default while a resource has ${SETTING}; set it on the operations that need it`,
      );
  const named = primitivesByName(configuration);
  for (const value of constraints)
    refuse({ kind: 'constraint', value }, value.id, constraintProblem(value, named, choices, context));
  return findings;
}

function valuesIn(block: AttributeBlock, { references }: ResolutionContext): string[] {
  return (references.block(block)?.pairs ?? []).flatMap((written) => {
    const pair = references.pair(written);
    return pair?.name === GUARANTEE ? (pair.value ?? '').trim().toLowerCase() : [];
  });
}

function indirectUse(blocks: readonly AttributeBlock[], context: ResolutionContext): string | undefined {
  const isIndirect = (block: AttributeBlock) => {
    const isWhole = block.idRef !== undefined || block.rules.length > 0;
    const pairs = isWhole ? block.pairs : block.pairs.filter(({ idRef }) => idRef !== undefined);
    return valuesIn({ ...block, pairs }, context).length > 0;
  };
  return blocks.some(isIndirect)
    ? `${GUARANTEE} cannot be set by a rule or reference, because all nodes must read it alike; write the value itself`
    : undefined;
}

function resourceProblem(top: Resource, choices: Choices, context: ResolutionContext): string | undefined {
  const ids = primitivesOf(top).map(({ id }) => id);
  const chosen = ids.find((id) => choices.get(id));
  const isEmptyChoice = ids.length === 0 && plainValue(top.meta, GUARANTEE)?.toLowerCase() === 'availability';
  if (chosen === undefined && !isEmptyChoice) return undefined;
  const obstacle = availabilityObstacle(top, context);
  if (obstacle !== undefined)
    return `${SETTING} is only for addresses and stateless services, but ${obstacle}; remove the attribute, and set up fencing`;
  const other = ids.find((id) => !choices.get(id));
  return other && `${chosen} has ${SETTING}, but ${other} does not; set it on all members, or on none`;
}

/** Returns the primitives that each resource, template and tag stands for in a constraint. */
function primitivesByName({ resources, tags }: Configuration): ReadonlyMap<string, readonly string[]> {
  const named = new Map<string, string[]>();
  for (const part of resources.flatMap(resourceParts)) {
    if (part.kind === 'template') continue;
    named.set(part.id, part.kind === 'bundle' ? [part.id] : primitivesOf(part).map(({ id }) => id));
    if (part.kind !== 'primitive' || part.template === undefined) continue;
    const users = named.get(part.template) ?? [];
    users.push(part.id);
    named.set(part.template, users);
  }
  for (const { id, members } of tags)
    named.set(
      id,
      members.flatMap((each) => named.get(each) ?? []),
    );
  return named;
}

function constraintProblem(
  constraint: Constraint,
  named: ReadonlyMap<string, readonly string[]>,
  choices: Choices,
  { references }: ResolutionContext,
): string | undefined {
  const sets = constraint.sets.flatMap((each) => references.set(each) ?? []);
  for (const names of tiesOf(constraint, sets)) {
    const ids = names.flatMap((name) => named.get(name ?? '') ?? []);
    const chosen = ids.find((id) => choices.get(id));
    if (chosen === undefined) continue;
    if (constraint.kind === 'ticket')
      return `${chosen} has ${SETTING}, so it cannot depend on a ticket, which needs quorum; remove the attribute or the constraint`;
    const other = ids.find((id) => !choices.get(id));
    if (other === undefined && isAntiColocation(constraint))
      return `${chosen} has ${SETTING}, so no other resource may keep it off the last node; give the colocation a finite score`;
    if (other === undefined) continue;
    const weaker =
      constraint.kind === 'order' ? 'make the order Optional' : 'give the colocation a finite score';
    return (
      `${chosen} has ${SETTING} and fails over without fencing, but is tied to ${other}, which does not; ` +
      `set the attribute on both or on neither, or ${weaker}`
    );
  }
  return undefined;
}

/** Returns true for an order or colocation without which a resource must not run. */
export function isMandatoryDependency(constraint: Constraint): boolean {
  if (constraint.kind === 'ticket' || isAntiColocation(constraint)) return false;
  return tiesOf(constraint, constraint.sets).some((names) => names.filter(Boolean).length > 1);
}

function isAntiColocation(constraint: Constraint): boolean {
  if (constraint.kind !== 'colocation') return false;
  const scores = [constraint.score, ...constraint.sets.map(({ attributes }) => attributes.score)];
  return scores.some((score) => scoreOr(score, 0) <= -INFINITY_SCORE);
}

/** Returns each list of names that a constraint binds to each other, or to a ticket. */
function tiesOf(constraint: Constraint, sets: readonly ResourceSet[]): (readonly (string | undefined)[])[] {
  if (constraint.kind === 'location') return [];
  if (constraint.kind === 'ticket') return [[constraint.resource, ...sets.flatMap(({ members }) => members)]];
  const isOrder = constraint.kind === 'order';
  const own = isOrder ? { kind: constraint.orderKind, score: constraint.score } : { score: constraint.score };
  const binds = ({ kind, score }: { kind?: string | undefined; score?: string | undefined }) => {
    if (!isOrder) return Math.abs(scoreOr(score, 0)) >= INFINITY_SCORE;
    return kind === undefined ? scoreOr(score, 1) !== 0 : kind.toLowerCase() !== 'optional';
  };
  const within = sets.filter(({ attributes }) => {
    const strength = { ...own, ...attributes };
    const isSerial = strength.kind?.toLowerCase() === 'serialize';
    return binds(strength) && (isSerial || isTrue(attributes.sequential ?? 'true'));
  });
  const ends = isOrder ? [constraint.first, constraint.then] : [constraint.resource, constraint.withResource];
  const across = sets.length > 1 ? sets.flatMap(({ members }) => members) : ends;
  return [...within.map(({ members }) => members), ...(binds(own) ? [across] : [])];
}
