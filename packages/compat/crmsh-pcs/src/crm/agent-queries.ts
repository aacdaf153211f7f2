/** A `crm ra` query, encoded in the argument that normally filters agents by name. */
export interface AgentQuery {
  readonly about: 'classes' | 'names' | 'providers';
  /** The query's arguments: class and provider for `names`, type and class for `providers`. */
  readonly parts: readonly string[];
}

/** Parses `classes`, `names:CLASS[:PROVIDER]` or `providers:TYPE[:CLASS]`. Undefined for anything else. */
export function parseAgentQuery(arg: string): AgentQuery | undefined {
  const [, about, , rest = ''] = /^(classes|names|providers)(:(.*))?$/.exec(arg) ?? [];
  if (about === undefined) return undefined;
  const parts = rest.split(':').filter((each) => each !== '');
  return { about: about as AgentQuery['about'], parts };
}

/** Formats the result of a query as crmsh does: classes with their providers, types, or providers. */
export function formatAgentQuery({ about, parts }: AgentQuery, agents: readonly string[]): string[] {
  const named = agents.map((each) => each.split(':'));
  const providersOf = (wanted: readonly string[][]): string =>
    [...new Set(wanted.flatMap(([, provider = '', type]) => (type === undefined ? [] : [provider])))].join(
      ' ',
    );
  if (about === 'providers') {
    const [wanted, agentClass = 'ocf'] = parts;
    const line = providersOf(named.filter((each) => each[0] === agentClass && each[2] === wanted));
    return line === '' ? [] : [line];
  }
  if (about === 'names') {
    const matching = named.filter((each) => parts.every((part, at) => each[at] === part));
    return [...new Set(matching.map((each) => each.at(-1) ?? ''))].sort();
  }
  return [...new Set(named.map(([agentClass = '']) => agentClass))].sort().map((agentClass) => {
    const providers = providersOf(named.filter((each) => each[0] === agentClass));
    return providers === '' ? agentClass : `${agentClass} / ${providers}`;
  });
}
