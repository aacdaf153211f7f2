import { SETUPS, type SetupName } from '../table.ts';
import { CONFIGURATIONS, type ConfigurationName, type StackConfiguration } from './configurations.ts';
import type { Plan, Step } from './plan.ts';

type Script = (configuration: StackConfiguration) => readonly Step[];

const at = (service: string) => ({ service, place: 'at' }) as const;
const beside = (service: string) => ({ service, place: 'beside' }) as const;

/** What is wrong for the whole run. README.md describes each. */
const FAULTS = {
  none: () => [],
  unstartable: ({ dependent }) => [{ kind: 'unstartable', ...beside(dependent) }],
  'broken-agent': ({ provider }) => [{ kind: 'broken-agent', ...at(provider) }],
  'lost-provider': ({ provider }) => [{ kind: 'cut-off', ...at(provider) }],
  'lost-other': ({ provider }) => [{ kind: 'cut-off', ...beside(provider) }],
} as const satisfies Record<string, Script>;

const EVENTS = {
  crashes: ({ provider, dependent }) =>
    [dependent, provider, provider].map((id) => ({ kind: 'crash', ...at(id) })),
  standby: ({ provider }) => [{ kind: 'standby', ...at(provider) }, { kind: 'online' }],
  add: () => [{ kind: 'add' }],
  failover: ({ provider }) => [{ kind: 'power-loss', ...at(provider) }, { kind: 'boot' }],
  'power-failure': () => [{ kind: 'power-failure' }],
  'late-storage': ({ provider }) => [{ kind: 'late-storage', service: provider }],
  'ticket-expiry': () => [{ kind: 'ticket-expiry' }, { kind: 'ticket-grant' }],
} as const satisfies Record<string, Script>;

export interface StackCell {
  readonly configuration: ConfigurationName;
  readonly fault: keyof typeof FAULTS;
  readonly event: keyof typeof EVENTS;
}

export function stackNameOf({ configuration, fault, event }: StackCell): string {
  return `stack/${configuration}/${fault}/${event}`;
}

/** With two data nodes, a service that cannot start on one of them has no third to go to. */
function setupOf({ configuration, fault }: StackCell): SetupName {
  const { isPair = false }: StackConfiguration = CONFIGURATIONS[configuration];
  if (fault === 'unstartable') return 'two-devices';
  return isPair ? 'two-witness' : 'three-devices';
}

export function planOf(cell: StackCell): Plan {
  const configuration = CONFIGURATIONS[cell.configuration];
  const setup = setupOf(cell);
  const nodes = Array.from({ length: SETUPS[setup].dataNodes }, (_, index) => `n${index + 1}`);
  const steps = [FAULTS[cell.fault], EVENTS[cell.event]].flatMap((script: Script) => script(configuration));
  return { setup, statements: configuration.statements(nodes), steps };
}

function exists({ configuration, fault, event }: StackCell): boolean {
  if (event === 'ticket-expiry') return configuration === 'ticket' || configuration === 'two-sites';
  // The loss of a second node would end the quorum, which the other cells of the table cover.
  return event !== 'failover' || !fault.startsWith('lost');
}

const keysOf = <T extends object>(table: T) => Object.keys(table) as (keyof T)[];

export const STACK_CELLS: readonly StackCell[] = keysOf(CONFIGURATIONS)
  .flatMap((configuration) =>
    keysOf(FAULTS).flatMap((fault) => keysOf(EVENTS).map((event) => ({ configuration, fault, event }))),
  )
  .filter(exists);

/** Returns one cell for each configuration under each fault, with the event that has met that fault least often. */
export function stackSample(): StackCell[] {
  const sample: StackCell[] = [];
  const count = (isAlike: (other: StackCell) => boolean) => sample.filter(isAlike).length;
  const cost = ({ configuration, fault, event }: StackCell) =>
    2 * count((other) => other.event === event && other.fault === fault) +
    count((other) => other.event === event && other.configuration === configuration);
  for (const cells of Map.groupBy(STACK_CELLS, (cell) => `${cell.configuration} ${cell.fault}`).values())
    sample.push(cells.reduce((best, cell) => (cost(cell) < cost(best) ? cell : best)));
  return sample;
}
