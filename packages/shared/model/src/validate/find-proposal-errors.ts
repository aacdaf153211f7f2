import { type Entity, entityKey } from '../change/entity.ts';
import type { AttributeBlock } from '../configuration/attributes.ts';
import { currentOptionName, PROPOSAL_CHECKED_OPTIONS } from '../configuration/cluster-options.ts';
import { resourceParts } from '../configuration/primitives-of.ts';
import { expectValue } from './check-attributes.ts';
import { findAlertErrors } from './find-alert-errors.ts';
import type { Finding } from './finding.ts';
import { PROPOSAL_CHECKED_META } from './known-names.ts';
import { findLongParameters } from './long-parameters.ts';
import type { ValueType } from './value-syntax.ts';

/**
 * Runs the checks that are made when a change is proposed, but not when it is applied. Stored entries were accepted
 * without these checks, and their replay would drop an acknowledged change.
 */
export function findProposalErrors(entities: readonly Entity[]): Finding[] {
  return [
    ...findLongParameters(entities),
    ...entities.flatMap(wrongOptions),
    ...entities.flatMap(wrongMeta),
    ...entities.flatMap(findAlertErrors),
  ];
}

function wrongOptions(entity: Entity): Finding[] {
  if (entity.kind !== 'options') return [];
  return wrongValues(entity, entity.value.id ?? 'property', [entity.value], (name) =>
    PROPOSAL_CHECKED_OPTIONS.get(currentOptionName(name)),
  );
}

function wrongMeta(entity: Entity): Finding[] {
  if (entity.kind === 'resource-defaults')
    return wrongValues(
      entity,
      entity.value.id ?? 'rsc_defaults',
      [entity.value],
      (name) => PROPOSAL_CHECKED_META[name],
    );
  if (entity.kind !== 'resource' && entity.kind !== 'template') return [];
  return resourceParts(entity.value).flatMap(({ id, meta }) =>
    wrongValues(entity, id, meta, (name) => PROPOSAL_CHECKED_META[name]),
  );
}

function wrongValues(
  entity: Entity,
  owner: string,
  blocks: readonly AttributeBlock[],
  typeOf: (name: string) => ValueType | undefined,
): Finding[] {
  const findings: Finding[] = [];
  for (const { name = '', value } of blocks.flatMap(({ pairs }) => pairs)) {
    const type = typeOf(name);
    // An empty meta attribute counts as unset, so it is not checked.
    if (type === undefined || value === undefined || (value === '' && entity.kind !== 'options')) continue;
    expectValue(value, type, `${owner}: ${name}`, owner, (level, id, problem) =>
      findings.push({ level, entity: entityKey(entity), id, problem }),
    );
  }
  return findings;
}
