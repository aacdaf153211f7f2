import { type AttributeBlock, HoldfastError } from '@holdfast/model';
import { statementId } from '../crm-syntax/statement.ts';
import type { ConfigurationDraft } from './configuration-draft.ts';
import { noSuchObject } from './no-such-object.ts';
import { isResource, type ResourceStatement } from './statement-objects.ts';

/** The kinds of attribute blocks that a resource has. */
export type ResourceSection = 'meta' | 'params' | 'utilization';

/** Returns a resource's own blocks of one kind, without inherited ones. @throws HoldfastError NO_SUCH_OBJECT */
export function blocksOf(
  draft: ConfigurationDraft,
  id: string,
  section: ResourceSection,
): readonly AttributeBlock[] {
  const statement = resourceOf(draft, id);
  if (statement.kind === 'primitive') return statement.primitive[section];
  if (section === 'utilization') return [];
  switch (statement.kind) {
    case 'group':
      return statement.group[section];
    case 'clone':
      return statement.clone[section];
    case 'bundle':
      return statement.bundle[section];
  }
}

/** Transforms a resource's blocks of one kind. @throws HoldfastError NO_SUCH_OBJECT, CONFIG_INVALID */
export function changeBlocks(
  draft: ConfigurationDraft,
  id: string,
  section: ResourceSection,
  change: (blocks: readonly AttributeBlock[]) => readonly AttributeBlock[],
): void {
  const statement = resourceOf(draft, id);
  switch (statement.kind) {
    case 'primitive': {
      const { primitive } = statement;
      draft.replace({ ...statement, primitive: { ...primitive, [section]: change(primitive[section]) } });
      return;
    }
    case 'group':
      draft.replace({
        ...statement,
        group: { ...statement.group, ...changed(statement.group, section, change) },
      });
      return;
    case 'clone':
      draft.replace({
        ...statement,
        clone: { ...statement.clone, ...changed(statement.clone, section, change) },
      });
      return;
    case 'bundle':
      draft.replace({
        ...statement,
        bundle: { ...statement.bundle, ...changed(statement.bundle, section, change) },
      });
  }
}

function changed(
  resource: {
    readonly id: string;
    readonly meta: readonly AttributeBlock[];
    readonly params: readonly AttributeBlock[];
  },
  section: ResourceSection,
  change: (blocks: readonly AttributeBlock[]) => readonly AttributeBlock[],
): Partial<Record<'meta' | 'params', readonly AttributeBlock[]>> {
  if (section === 'utilization')
    throw new HoldfastError('CONFIG_INVALID', {
      problem: `cannot set utilization on ${resource.id}: it is not a primitive`,
      id: resource.id,
    });
  return { [section]: change(resource[section]) };
}

/** Returns the resource with this id. @throws HoldfastError NO_SUCH_OBJECT */
export function resourceOf(draft: ConfigurationDraft, id: string): ResourceStatement {
  const found = draft.find(id);
  if (found && isResource(found)) return found;
  const known = draft.objects().filter(isResource);
  throw noSuchObject(
    'resource',
    id,
    known.map((each) => statementId(each) ?? ''),
  );
}
