import { formatSharedSettings, type HostSurvey } from '@holdfast/replication';

/** How the nodes become one database. */
export interface CreationPlan {
  /** The node whose data the others copy. */
  readonly source: string;
  readonly directory: string;
  readonly port: string;
  /** What will be done on each node. */
  readonly steps: readonly string[];
  readonly warnings: readonly string[];
  /** The agent's parameters `settings` and `hba`, as far as an adopted server needs them on the other nodes. */
  readonly settings: string;
  readonly rules: readonly string[];
}

/** Returns the plan, or the reason why the nodes cannot form a database without harm to data. */
export function planCreation(
  hosts: ReadonlyMap<string, HostSurvey>,
  adopted: string | undefined,
): CreationPlan | string {
  const source = adopted ?? [...hosts.keys()][0] ?? '';
  const first = hosts.get(source);
  if (!first) return `${source} is not among the nodes of the database`;
  const all = [...hosts];
  for (const [field, name] of [
    ['series', 'versions'],
    ['directory', 'data directories'],
    ['port', 'ports'],
  ] as const)
    if (all.some(([, each]) => each[field] !== first[field]))
      return `the nodes have different ${name}: ${all.map(([node, each]) => `${each[field]} on ${node}`).join(', ')}`;
  const problems = all.flatMap(
    ([node, host]) => hostProblem({ node, host }, { source, first, adopted }) ?? [],
  );
  if (problems.length > 0) return problems.join('; ');
  const others = all.filter(([node]) => node !== source).map(([, { own }]) => own);
  const { settings = [], rules = [] } = (adopted !== undefined && first.own) || {};
  const isEverywhere = ([name, value]: readonly [string, string]) =>
    others.every((own) => own?.settings.some((each) => each[0] === name && each[1] === value));
  return {
    source,
    directory: first.directory,
    port: first.port,
    steps: all.map(([node, host]) => `${node}: ${stepOn(host, node, source, adopted !== undefined)}`),
    warnings: adopted === undefined ? [] : all.flatMap(([node, { own }]) => ownLines(node, own, first.own)),
    settings: formatSharedSettings(settings.filter((each) => !isEverywhere(each))),
    // The order of rules matters, so they are shared all together.
    rules: others.every((own) => own?.rules.join('\n') === rules.join('\n')) ? [] : rules,
  };
}

/** Names what a node keeps in its own files although the adopted server does not have it. */
function ownLines(node: string, own: HostSurvey['own'], source: HostSurvey['own']): string[] {
  if (!own || !source) return [];
  const names = own.settings
    .map(([name]) => name)
    .filter((name) => !source.settings.some(([other]) => other === name));
  const rules = own.rules.filter((each) => !source.rules.includes(each)).length;
  return [
    ...(names.length > 0 ? [`only ${node} sets ${names.join(', ')} in its postgresql.conf`] : []),
    ...(rules > 0 ? [`the pg_hba.conf of ${node} has rules that the adopted server lacks`] : []),
  ];
}

function hostProblem(
  { node, host }: { readonly node: string; readonly host: HostSurvey },
  {
    source,
    first,
    adopted,
  }: { readonly source: string; readonly first: HostSurvey; readonly adopted: string | undefined },
): string | undefined {
  const place = `${host.directory} on ${node}`;
  if (first.own && !host.own)
    return `${node} has no configuration for ${host.directory}: run pg_createcluster there`;
  if (node === source && host.isReplica) return `${place} holds a replica, not a primary`;
  const adoption = host.isReplica ? 'adopt its primary with --adopt' : `keep it with --adopt ${node}`;
  if (adopted === undefined)
    return host.data === 'database'
      ? `${place} holds data: ${adoption}, or choose another --directory`
      : undefined;
  if (node === source) return host.data === 'empty' ? `${place} holds no database to adopt` : undefined;
  const map = missingUserMap(first.own, host.own);
  if (map !== undefined)
    return `the user map ${map} would fail after a failover to ${node}: copy pg_ident.conf from ${source}`;
  if (host.data !== 'database' || (host.system === first.system && host.isReplica)) return undefined;
  return `${place} holds data that is no replica of ${source}: leave that node out with --nodes`;
}

/** Returns a map that a rule of the adopted server names, and of which another node lacks a record. */
function missingUserMap(source: HostSurvey['own'], other: HostSurvey['own']): string | undefined {
  const firstWord = (text: string) => /^(?:"([^"]*)"|(\S*))/.exec(text)?.slice(1).join('');
  const used = source?.rules.flatMap((rule) => rule.split(' map=').slice(1).map(firstWord)) ?? [];
  const missing = source?.userMaps?.filter((each) => !other?.userMaps?.includes(each));
  return missing?.map(firstWord).find((name) => used.includes(name));
}

function stepOn(
  { data, isRunning, directory }: HostSurvey,
  node: string,
  source: string,
  adopts: boolean,
): string {
  const stop = isRunning ? 'stop the server, and ' : '';
  if (node === source && adopts)
    return `${stop}keep the data in ${directory}; it will listen on all addresses`;
  if (data === 'database') return `${stop}keep the replica in ${directory}`;
  const work = node === source ? `create a database in ${directory}` : `copy the data of ${source}`;
  return `${stop}${data === 'empty' ? '' : 'move the unused database aside to '}${work}`;
}
