import { assignments, quote } from '@holdfast/formats';

/** The parameters of a resource. Undefined values are omitted. */
export type Parameters = Readonly<Record<string, string | undefined>>;

/**
 * Formats the parameters of a primitive: a block with a rule for each host that has values of its own, and then a block
 * for all nodes. The first block that sets a parameter counts.
 * @param common the values for all nodes; by default those that the hosts share
 */
export function parametersByNode(
  byHost: ReadonlyMap<string, Parameters>,
  common = sharedValues(byHost),
): string {
  const own = [...byHost].flatMap(([host, values]) => {
    const text = assignments(select(values, (name, value) => common[name] !== value));
    return text === '' ? [] : [`params rule #uname eq ${quote(host)} ${text}`];
  });
  return [...own, `params ${assignments(common)}`].join(' ');
}

function sharedValues(byHost: ReadonlyMap<string, Parameters>): Parameters {
  const all = [...byHost.values()];
  return select(all[0] ?? {}, (name, value) => all.every((each) => each[name] === value));
}

function select(
  values: Parameters,
  isWanted: (name: string, value: string | undefined) => boolean,
): Parameters {
  return Object.fromEntries(Object.entries(values).filter(([name, value]) => isWanted(name, value)));
}

/** Returns the statement of a clone. @param meta its meta attributes, if any */
export function cloneStatement(id: string, primitive: string, meta: string): string {
  return `clone ${id} ${primitive}${meta === '' ? '' : ` meta ${meta}`}`;
}

/** Returns the statements of a clone `ID-clone` that runs only on the given hosts, each with its own parameters. */
export function cloneOnHosts(
  id: string,
  agent: string,
  byHost: ReadonlyMap<string, Parameters>,
  meta: string,
  startTimeoutS = 60,
): string[] {
  const elsewhere = [...byHost.keys()].map((host) => `#uname ne ${quote(host)}`).join(' and ');
  return [
    `primitive ${id} ocf:holdfast:${agent} ${parametersByNode(byHost)} op monitor interval=60s timeout=20s ` +
      `op start interval=0 timeout=${startTimeoutS}s op stop interval=0 timeout=60s`,
    cloneStatement(`${id}-clone`, id, meta),
    `location ${id}-nodes ${id}-clone rule -inf: ${elsewhere}`,
  ];
}
