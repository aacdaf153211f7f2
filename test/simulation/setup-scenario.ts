import { readConfiguration } from '@holdfast/formats';
import { type ClusterDesign, configuredWith, Scenario } from '@holdfast/simulator';
import type { Setup } from '../recovery/table.ts';
import { computePolicy } from './compute-policy.ts';

const WATCHDOG_MS = 5000;

export const deviceAddressOf = (node: string) => `192.0.2.10${node.slice(1)}`;

export interface SetupScenarioOptions {
  readonly seed: number;
  readonly traceLines: number;
  /** What the simulator's checkers must know about the services that will be added. */
  readonly services: Pick<ClusterDesign, 'exclusive' | 'available' | 'limits' | 'dependencies'>;
}

/** Starts a cluster with a setup of the recovery table, the default timing, high stickiness and no services yet. */
export function scenarioOf(setup: Setup, { seed, traceLines, services }: SetupScenarioOptions): Scenario {
  const pairShape = setup.hasWitness ? 'witness' : setup.hasObjectStore ? 'object' : 'pair';
  return new Scenario({
    seed,
    computePolicy,
    traceLines,
    design: {
      shape: setup.dataNodes === 2 ? pairShape : 'plain',
      hosts: setup.dataNodes,
      fencing: setup.fencing !== 'none',
      linkCount: 1,
    },
    extras: {
      slow: 0,
      lifelike: true,
      database: false,
      watchdogMs: setup.fencing === 'watchdogs' ? WATCHDOG_MS : 0,
    },
    reshape: (drawn) => ({
      ...drawn,
      ...configuredWith(readConfiguration(statementsOf(setup, drawn.hostNames.slice(0, setup.dataNodes)))),
      ...services,
    }),
    computeForecast: () => [],
    isCalm: true,
  });
}

function statementsOf(setup: Setup, dataNodes: readonly string[]): string {
  const device = (node: string) =>
    `primitive power-${node} stonith:fence_sim meta provides=power params pcmk_host_list=${node} ip=${deviceAddressOf(node)} op monitor interval=60s`;
  return [
    `property fencing-enabled=${setup.fencing !== 'none'}`,
    ...(setup.fencing === 'watchdogs' ? [`property fencing-watchdog-timeout=${WATCHDOG_MS}ms`] : []),
    ...(setup.hasObjectStore ? ['property witness-object=store'] : []),
    ...(setup.fencing === 'devices' ? dataNodes.map(device) : []),
    'rsc_defaults resource-stickiness=1000',
  ].join('\n');
}
