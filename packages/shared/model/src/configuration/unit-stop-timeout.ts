import { namedAgents } from '../validate/named-agents.ts';
import type { AttributeBlock } from './attributes.ts';
import type { Configuration } from './configuration.ts';

/** Lowest feature level at which every node takes `UNIT_STOP_TIMEOUT_MS` for the request to ask the unit. */
const UNIT_STOP_TIMEOUT_LEVEL = 11;

/**
 * The timeout of a systemd unit's stop if the configuration has none. Only the node that runs the stop knows the unit,
 * and shortens this time to what the unit needs. The other parts wait for the whole of it, which is 20 minutes. The odd
 * millisecond tells it from a timeout that an operator has chosen.
 */
export const UNIT_STOP_TIMEOUT_MS = 1_200_001;

const LAST_DEFAULT: AttributeBlock = {
  id: 'holdfast-unit-stop',
  score: '-INFINITY',
  rules: [
    {
      kind: 'rule',
      id: 'holdfast-unit-stop-rule',
      expressions: [
        { kind: 'resource', id: 'holdfast-unit-stop-class', class: 'systemd' },
        { kind: 'operation', id: 'holdfast-unit-stop-operation', name: 'stop' },
      ],
    },
  ],
  pairs: [{ id: 'holdfast-unit-stop-timeout', name: 'timeout', value: `${UNIT_STOP_TIMEOUT_MS}ms` }],
};

/** Adds `UNIT_STOP_TIMEOUT_MS` as the operation default that all others override. */
export function withUnitStopTimeout(configuration: Configuration, featureLevel: number): Configuration {
  // A default with a rule slows the policy engine down, so a cluster without units gets none.
  const hasUnits = [...namedAgents(configuration).keys()].some((agent) => agent.startsWith('systemd:'));
  if (!hasUnits || featureLevel < UNIT_STOP_TIMEOUT_LEVEL) return configuration;
  return { ...configuration, operationDefaults: [LAST_DEFAULT, ...configuration.operationDefaults] };
}
