import type { Configuration } from '../configuration/configuration.ts';
import { primitivesOf } from '../configuration/primitives-of.ts';

/** The shipped agents that have the action `inspect`. Other agents may take an unknown action for something else. */
const AGENTS = ['postgres', 'mariadb', 'mysql'];

/** Returns the resources whose data `holdfast db check` can inspect, with their agents. */
export function inspectableDatabases({ resources, templates }: Configuration) {
  return resources.flatMap(primitivesOf).flatMap((primitive) => {
    const {
      class: standard,
      provider,
      type = '',
    } = templates.find(({ id }) => id === primitive.template) ?? primitive;
    const isShipped = standard === 'ocf' && provider === 'holdfast' && AGENTS.includes(type);
    return isShipped ? { id: primitive.id, agent: { class: standard, provider, type } } : [];
  });
}
