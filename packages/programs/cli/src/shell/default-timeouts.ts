import { type AdvisedAction, adviseOperations, type ConfigurationDraft } from '@holdfast/formats';
import { HoldfastError, type Primitive } from '@holdfast/model';

/**
 * Replaces the operation timeouts of the given primitives with those that their agents recommend.
 * @param advice returns the recommendations for an agent name such as `ocf:heartbeat:IPaddr2`
 * @throws HoldfastError NO_SUCH_OBJECT
 */
export async function setDefaultTimeouts(
  draft: ConfigurationDraft,
  ids: readonly string[],
  advice: (agent: string) => Promise<readonly AdvisedAction[]>,
): Promise<void> {
  if (ids.length === 0) throw new HoldfastError('USAGE', { problem: 'missing resource ID' });
  for (const id of ids) {
    const statement = draft.get(id);
    if (statement.kind !== 'primitive') throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'primitive', id });
    const { primitive } = statement;
    const template = primitive.template === undefined ? undefined : draft.get(primitive.template);
    const named = template?.kind === 'template' ? template.template : primitive;
    const agent = [named.class, named.provider, named.type].filter((each) => each !== undefined).join(':');
    draft.replace({ ...statement, primitive: withAdvised(primitive, await advice(agent)) });
  }
}

function withAdvised(primitive: Primitive, advice: readonly AdvisedAction[]): Primitive {
  const bare = primitive.operations.map((each) => {
    const { timeout: _, ...attributes } = each.attributes;
    return { ...each, attributes };
  });
  const advised = adviseOperations({ ...primitive, operations: bare }, advice);
  // Do not add a monitor, because that would change the cluster's behaviour and not only timeouts.
  const wanted = advised.operations.filter((each, index) => index < bare.length || each.name !== 'monitor');
  const operations = wanted.map((each, index) => {
    const written = primitive.operations[index]?.attributes ?? {};
    const { timeout = written.timeout } = each.attributes;
    const attributes = { ...written, ...each.attributes };
    return { ...each, attributes: timeout === undefined ? attributes : { ...attributes, timeout } };
  });
  return { ...primitive, operations };
}
