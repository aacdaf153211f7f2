import { HoldfastError } from '@holdfast/model';
import { parseStatements } from '../crm-syntax/parse-statements.ts';
import type { ConfigurationDraft } from './configuration-draft.ts';
import { isResource } from './statement-objects.ts';

/**
 * Creates a template from the common agent of several primitives and makes them use it. Returns the template's id.
 * @throws HoldfastError NO_SUCH_OBJECT, CONFIG_INVALID
 */
export function shareTemplate(draft: ConfigurationDraft, ids: readonly string[]): string {
  const primitives = ids.map((id) => {
    const statement = draft.get(id);
    if (statement.kind === 'primitive' && statement.primitive.template === undefined)
      return statement.primitive;
    const problem = `${id} is ${statement.kind === 'primitive' ? 'already based on a template' : 'not a primitive'}`;
    throw new HoldfastError('CONFIG_INVALID', { problem, id });
  });
  const agents = new Set(primitives.map((each) => [each.class, each.provider, each.type].join(':')));
  const [first] = primitives;
  if (!first || agents.size > 1)
    throw new HoldfastError('CONFIG_INVALID', {
      problem: `a template requires primitives with the same agent, but found ${[...agents].join(' and ') || 'none'}`,
    });
  const { class: standard, provider, type } = first;
  const template = freeId(draft, `template-${type?.toLowerCase()}`);
  const agent = [standard, provider, type].filter((each) => each !== undefined).join(':');
  draft.update(parseStatements(`rsc_template ${template} ${agent}`), 'create');
  for (const { class: _standard, provider: _provider, type: _type, ...own } of primitives)
    draft.replace({ kind: 'primitive', primitive: { ...own, template } });
  return template;
}

/**
 * Implements crmsh's `weak-bond`: colocates resources with a dummy resource, so that they stay together without
 * depending on each other. Returns the ids of the constraint and the dummy. @throws HoldfastError NO_SUCH_OBJECT,
 * CONFIG_INVALID
 */
export function addWeakBond(draft: ConfigurationDraft, ids: readonly string[]): readonly string[] {
  if (ids.length < 2)
    throw new HoldfastError('USAGE', {
      problem: 'at least two resources are required: weak-bond RESOURCE RESOURCE...',
    });
  for (const id of ids)
    if (!isResource(draft.get(id)))
      throw new HoldfastError('CONFIG_INVALID', { problem: `${id} is not a resource`, id });
  const [constraint, dummy] = [freeId(draft, 'place-constraint'), freeId(draft, 'place-dummy')];
  const statements = [
    `primitive ${dummy} ocf:heartbeat:Dummy`,
    `colocation ${constraint} inf: ( ${ids.join(' ')} ) ${dummy}`,
  ];
  draft.update(parseStatements(statements.join('\n')), 'create');
  return [constraint, dummy];
}

function freeId(draft: ConfigurationDraft, name: string): string {
  let number = 1;
  while (draft.find(`${name}-${number}`)) number += 1;
  return `${name}-${number}`;
}
