import { type ClusterInformation, type Configuration, type Primitive, primitivesOf } from '@holdfast/model';
import { formatTable } from '@holdfast/text';
import {
  containersOf,
  type InjectedEvents,
  injectEvents,
  settle,
  withPromotionScores,
} from '@holdfast/what-if';
import { INITIAL_RESOURCE_DEFAULTS } from '../configuration/initial-defaults.ts';

/** The forecast resource placement after an event. */
export interface PlacementForecast {
  /** Label of the event, such as `all online` or `n1 lost`. */
  readonly event: string;
  /** The services on each node, in configuration order; undefined for a node that is offline. */
  readonly places: ReadonlyMap<string, readonly string[] | undefined>;
}

/** Additional events to simulate, by label. Each is applied to the cluster with all nodes online. */
export type SimulatedEvents = Readonly<Record<string, InjectedEvents>>;

/** An arbitrary fixed time, so that a configuration always yields the same placement. */
const NOW = 1_800_000_000;

/**
 * Forecasts the placement in a new cluster: with all nodes online, after each node is lost and fenced, and after the
 * first node returns. All replicas of a service are assumed to have the same data.
 */
export function forecastPlacement(
  configuration: Configuration,
  machines: readonly string[],
  events: SimulatedEvents = {},
): PlacementForecast[] {
  const all = newCluster(configuration, machines);
  const found = [placementIn(all, 'all online', machines)];
  for (const machine of machines) {
    const without = after(all, { nodesDown: [machine] });
    found.push(placementIn(without, `${machine} lost`, machines));
    if (machine === machines[0])
      found.push(placementIn(after(without, { nodesUp: [machine] }), `${machine} back`, machines));
  }
  for (const [event, injected] of Object.entries(events))
    found.push(placementIn(after(all, injected), event, [...machines, ...(injected.nodesUp ?? [])]));
  return found;
}

/** Formats a placement forecast as a table with one row per event. */
export function formatPlacementForecast(forecasts: readonly PlacementForecast[]): string[] {
  const machines = [...new Set(forecasts.flatMap(({ places }) => [...places.keys()]))];
  const rows = forecasts.map(({ event, places }) => [
    event,
    ...machines.map((machine) => {
      const running = places.get(machine);
      return running === undefined ? '' : running.join(', ') || '-';
    }),
  ]);
  return formatTable([['', ...machines], ...rows]);
}

/** Returns true if the configuration contains a fence device. */
export function hasFencing({ resources }: Configuration): boolean {
  return resources.flatMap(primitivesOf).some(isFenceDevice);
}

function isFenceDevice(each: Primitive): boolean {
  return each.class === 'stonith';
}

/** Returns the simulated state of a new cluster once it has all its tickets and its resources have started. */
export function newCluster(configuration: Configuration, machines: readonly string[]): ClusterInformation {
  // Without a fence device, disable fencing to model an operator who confirms that a lost node is off.
  const unfenced = { id: 'imagined-options', name: 'fencing-enabled', value: 'false' };
  const tickets = configuration.constraints.flatMap((each) => (each.kind === 'ticket' ? [each.ticket] : []));
  const information: ClusterInformation = {
    header: { 'have-quorum': '1', 'execution-date': String(NOW) },
    configuration: {
      ...configuration,
      options: hasFencing(configuration)
        ? configuration.options
        : [...configuration.options, { id: unfenced.id, rules: [], pairs: [unfenced] }],
      resourceDefaults: [...configuration.resourceDefaults, INITIAL_RESOURCE_DEFAULTS],
    },
    status: { nodes: [], tickets: [...new Set(tickets)].map((id) => ({ id, granted: 'true' })) },
  };
  return after(information, { nodesUp: machines });
}

/** Applies events and simulates transitions until the cluster is idle. */
function after(now: ClusterInformation, events: InjectedEvents): ClusterInformation {
  const started = settle(injectEvents(now, events, NOW).information, NOW);
  // Agents set promotion scores only after their instances start, so a second round is needed.
  return settle(withPromotionScores(started), NOW).information;
}

function placementIn(now: ClusterInformation, event: string, machines: readonly string[]): PlacementForecast {
  const { active, last } = settle(now, NOW);
  const services = now.configuration.resources.flatMap((resource) =>
    resource.kind === 'bundle'
      ? containersOf(last.state, resource.id)
      : primitivesOf(resource).flatMap((each) => (isFenceDevice(each) ? [] : [each.id])),
  );
  const onlineNodes = new Set(
    now.status.nodes.filter(({ crmd }) => crmd === 'online').map(({ name }) => name),
  );
  const running = (machine: string): string[] =>
    services.flatMap((name) => {
      const { nodes = [], promoted = [] } = active.get(name) ?? {};
      if (!nodes.includes(machine)) return [];
      return [promoted.includes(machine) ? `${name} (promoted)` : name];
    });
  return {
    event,
    places: new Map(machines.map((each) => [each, onlineNodes.has(each) ? running(each) : undefined])),
  };
}
