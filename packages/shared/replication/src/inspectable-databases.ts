import { type Configuration, primitivesOf } from '@holdfast/model';

/** The shipped agents that have the action `inspect`. Other agents may take an unknown action for something else. */
export const OWN_DATABASE_AGENTS: readonly string[] = ['postgres', 'mariadb', 'mysql'];

/** The exit code with which these agents decline a promotion that must wait. The replica is still healthy. */
export const PROMOTION_DEFERRED_EXIT_CODE = 75;

export function isOwnDatabaseAgent(agent: {
  readonly class?: string | undefined;
  readonly provider?: string | undefined;
  readonly type?: string | undefined;
}): boolean {
  return (
    agent.class === 'ocf' && agent.provider === 'holdfast' && OWN_DATABASE_AGENTS.includes(agent.type ?? '')
  );
}

/** Returns the resources whose data `holdfast db check` can inspect, with their agents. */
export function inspectableDatabases({ resources, templates }: Configuration) {
  return resources.flatMap(primitivesOf).flatMap((primitive) => {
    const defined = templates.find(({ id }) => id === primitive.template) ?? primitive;
    const agent = { class: 'ocf', provider: 'holdfast', type: defined.type ?? '' };
    return isOwnDatabaseAgent(defined) ? { id: primitive.id, agent } : [];
  });
}
