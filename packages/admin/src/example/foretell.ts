import { type ClusterInformation, type Configuration, type Primitive, primitivesOf } from '@holdfast/model';
import { type Activity, type InjectedEvents, injectEvents, settle } from '@holdfast/simulate';
import { FIRST_DEFAULTS } from '../configuration/first-defaults.ts';

/** Where everything is after an event. */
export interface Foretold {
  /** `all there`, `n1 lost` */
  readonly event: string;
  /** Services on each machine, in the order of the configuration; undefined where the machine is away. */
  readonly places: ReadonlyMap<string, readonly string[] | undefined>;
}

/** Events of one's own after which the places are wanted, too. Each begins with all machines there. */
export type ImaginedEvents = Readonly<Record<string, InjectedEvents>>;

/** Any time does: the same configuration is to give the same places. */
const NOW = 1_800_000_000;

/**
 * Tells what runs where in a new cluster: with all machines, after the loss of each of them, once it is proven off, and
 * when the first one is back. Of a replicated service all copies are taken to have the same data.
 */
export function foretell(
  configuration: Configuration,
  machines: readonly string[],
  events: ImaginedEvents = {},
): Foretold[] {
  const all = newCluster(configuration, machines);
  const found = [placesIn(all, 'all there', machines)];
  for (const machine of machines) {
    const without = after(all, { nodesDown: [machine] });
    found.push(placesIn(without, `${machine} lost`, machines));
    if (machine === machines[0])
      found.push(placesIn(after(without, { nodesUp: [machine] }), `${machine} back`, machines));
  }
  for (const [event, imagined] of Object.entries(events))
    found.push(placesIn(after(all, imagined), event, [...machines, ...(imagined.nodesUp ?? [])]));
  return found;
}

/** The same as a table of a line for each event. */
export function foretoldLines(foretold: readonly Foretold[]): string[] {
  const machines = [...new Set(foretold.flatMap(({ places }) => [...places.keys()]))];
  const rows = foretold.map(({ event, places }) => [
    event,
    ...machines.map((machine) => {
      const running = places.get(machine);
      return running === undefined ? '' : running.join(', ') || '-';
    }),
  ]);
  const table = [['', ...machines], ...rows];
  const widths = ['', ...machines].map((_, at) => Math.max(...table.map((row) => row[at]?.length ?? 0)));
  return table.map((row) =>
    row
      .map((cell, at) => cell.padEnd(widths[at] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}

/** True if the configuration itself can switch machines off. */
export function hasFencing({ resources }: Configuration): boolean {
  return resources.flatMap(primitivesOf).some(isFenceDevice);
}

function isFenceDevice(each: Primitive): boolean {
  return each.class === 'stonith';
}

/** A cluster that was just made of some machines, and runs everything. */
export function newCluster(configuration: Configuration, machines: readonly string[]): ClusterInformation {
  // Somebody says then that a lost machine is off.
  const unfenced = { id: 'imagined-options', name: 'fencing-enabled', value: 'false' };
  const information: ClusterInformation = {
    header: { 'have-quorum': '1', 'execution-date': String(NOW) },
    configuration: {
      ...configuration,
      options: hasFencing(configuration)
        ? configuration.options
        : [...configuration.options, { id: unfenced.id, rules: [], pairs: [unfenced] }],
      resourceDefaults: [...configuration.resourceDefaults, FIRST_DEFAULTS],
    },
    status: { nodes: [], tickets: [] },
  };
  return after(information, { nodesUp: machines });
}

/** The cluster after events, when it has nothing left to do. */
function after(now: ClusterInformation, events: InjectedEvents): ClusterInformation {
  const started = settle(injectEvents(now, events, NOW).information, NOW);
  // Agents say which copy may be promoted once it runs.
  return settle(withPromotionScores(started.information, started.active), NOW).information;
}

function withPromotionScores(
  now: ClusterInformation,
  active: ReadonlyMap<string, Activity>,
): ClusterInformation {
  const nodes = now.status.nodes.map((node) => {
    const copies = [...active].filter(([, each]) => each.promotable && each.nodes.includes(node.name));
    const names = copies.map(([name]) => `master-${name}`);
    const scores = names.map((name) => ({ id: `${node.name}-${name}`, name, value: '10' }));
    // Fail counts are there, too.
    const others = node.transientAttributes.flatMap(({ pairs }) =>
      pairs.filter(({ name }) => name?.startsWith('master-') !== true),
    );
    const block = { id: `status-${node.name}`, rules: [], pairs: [...others, ...scores] };
    return { ...node, transientAttributes: [block] };
  });
  return { ...now, status: { ...now.status, nodes } };
}

function placesIn(now: ClusterInformation, event: string, machines: readonly string[]): Foretold {
  const { active } = settle(now, NOW);
  const services = now.configuration.resources
    .flatMap(primitivesOf)
    .filter((each) => !isFenceDevice(each))
    .map(({ id }) => id);
  const isThere = new Set(now.status.nodes.filter(({ crmd }) => crmd === 'online').map(({ name }) => name));
  const running = (machine: string): string[] =>
    services.flatMap((name) => {
      const { nodes = [], promoted = [] } = active.get(name) ?? {};
      if (!nodes.includes(machine)) return [];
      return [promoted.includes(machine) ? `${name} (promoted)` : name];
    });
  return {
    event,
    places: new Map(machines.map((each) => [each, isThere.has(each) ? running(each) : undefined])),
  };
}
