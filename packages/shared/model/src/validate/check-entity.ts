import type { Entity } from '../change/entity.ts';
import type { AttributeBlock } from '../configuration/attributes.ts';
import { APPLIED_OPTIONS, currentOptionName } from '../configuration/cluster-options.ts';
import type { RawElement } from '../configuration/configuration.ts';
import { DRILLS_SET } from '../configuration/drill-property-set.ts';
import { MARKS_SET } from '../configuration/record-marks.ts';
import { LIMITS } from '../limits.ts';
import { checkBlock, checkBlocks } from './check-attributes.ts';
import { checkConstraint } from './check-constraint.ts';
import { checkResource, checkTemplate } from './check-resource.ts';
import { factsOf } from './entity-facts.ts';
import type { Report } from './finding.ts';
import { BUILT_IN_ALERT_ATTRIBUTES, BUILT_IN_ALERTS, OPERATION_META, RESOURCE_META } from './known-names.ts';

/** Runs all checks that need only the entity itself. */
export function checkEntity(entity: Entity, report: Report): void {
  for (const { id } of factsOf(entity).ids) checkId(id, report);
  if (isSet(entity) && entity.value.id === undefined && entity.value.idRef === undefined)
    report('error', entity.kind, `an attribute set (${entity.kind}) has no id`);
  switch (entity.kind) {
    case 'resource':
      checkResource(entity.value, report);
      return;
    case 'template':
      checkTemplate(entity.value, report);
      return;
    case 'constraint':
      checkConstraint(entity.value, report);
      return;
    case 'options':
      // Drills and marks are not known options, so their warnings are suppressed. Errors are still reported,
      // so that the replay of a stored entry has the result that it had at first.
      checkBlock(
        entity.value,
        entity.value.id ?? 'property',
        isOwnSet(entity) ? errorsOnly(report) : report,
        {
          table: APPLIED_OPTIONS,
          noun: 'cluster option',
          rename: currentOptionName,
        },
      );
      return;
    case 'resource-defaults':
      checkBlock(entity.value, entity.value.id ?? 'rsc_defaults', report, {
        table: RESOURCE_META,
        noun: 'meta attribute',
      });
      return;
    case 'operation-defaults':
      checkBlock(entity.value, entity.value.id ?? 'op_defaults', report, {
        table: OPERATION_META,
        noun: 'operation attribute',
      });
      return;
    case 'node':
      if (entity.value.name === '') report('error', entity.value.id, 'a node has no name');
      checkBlocks(entity.value.attributes, entity.value.name, report);
      checkBlocks(entity.value.utilization, entity.value.name, report);
      return;
    case 'fencing-level':
      checkLevel(entity.value, report);
      return;
    case 'tag':
      if (entity.value.members.length === 0)
        report('error', entity.value.id, `the tag ${entity.value.id} has no members`);
      return;
    case 'alert':
      checkAlert(entity.value, report);
      return;
    case 'acl':
      if (!entity.value.attributes.id) report('error', 'acl', `an ${entity.value.name} has no id`);
      return;
  }
}

function isOwnSet(entity: Extract<Entity, { kind: 'options' }>): boolean {
  return entity.value.id === DRILLS_SET || entity.value.id === MARKS_SET;
}

function errorsOnly(report: Report): Report {
  return (level, id, problem) => {
    if (level === 'error') report(level, id, problem);
  };
}

function isSet(entity: Entity): entity is Extract<Entity, { value: AttributeBlock }> {
  return (
    entity.kind === 'options' || entity.kind === 'resource-defaults' || entity.kind === 'operation-defaults'
  );
}

function checkAlert(alert: RawElement, report: Report): void {
  const { id = 'alert', path } = alert.attributes;
  if (!alert.attributes.id) report('error', 'alert', 'an alert has no id');
  if (!path) report('error', id, 'an alert has no path');
  if (!path || path.startsWith('/')) return;
  const known = BUILT_IN_ALERT_ATTRIBUTES[path];
  if (known === undefined) {
    const paths = [...BUILT_IN_ALERTS].join(', ');
    report('warning', id, `"${path}" is neither an absolute path nor a built-in alert (${paths})`);
    return;
  }
  const owners = [alert, ...alert.children.filter(({ name }) => name === 'recipient')];
  const blocks = owners.flatMap(({ children }) =>
    children.filter(({ name }) => name === 'instance_attributes'),
  );
  for (const { attributes } of blocks.flatMap(({ children }) => children)) {
    const { name } = attributes;
    if (name !== undefined && !known.includes(name))
      report(
        'warning',
        id,
        `${id}: ${path} has no attribute ${name} (valid attributes: ${known.join(', ')})`,
      );
  }
}

function checkLevel(level: Extract<Entity, { kind: 'fencing-level' }>['value'], report: Report): void {
  const owner = level.id ?? 'fencing_topology';
  const index = Number(level.index);
  if (!Number.isInteger(index) || index < 1 || index > 9)
    report('error', owner, `${owner}: the level "${level.index}" is not a number from 1 to 9`);
  if (level.devices.trim() === '') report('error', owner, `${owner}: a fencing level has no devices`);
  if (level.target === undefined && level.targetPattern === undefined && level.targetAttribute === undefined)
    report('error', owner, `${owner}: a fencing level has no target`);
}

// An id with whitespace or control characters could not be written in crm syntax.
const BAD_ID = /[\s"'<>&]|\p{Cc}/u;

function checkId(id: string, report: Report): void {
  if (id === '') report('error', id, 'an id is empty');
  else if (id.length > LIMITS.idLength)
    report(
      'error',
      id.slice(0, 40),
      `the id ${id.slice(0, 40)}... is longer than ${LIMITS.idLength} characters`,
    );
  else if (BAD_ID.test(id))
    report('error', id, `the id "${id}" contains whitespace or another invalid character`);
}
