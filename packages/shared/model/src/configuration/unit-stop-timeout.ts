import { namedAgents } from '../validate/named-agents.ts';
import type { AttributeBlock } from './attributes.ts';
import type { Configuration } from './configuration.ts';

/** Lowest feature level at which every node understands `TIMEOUT_LIMIT`. */
const UNIT_STOP_TIMEOUT_LEVEL = 11;

/**
 * The attribute of a systemd unit's stop that takes the place of its timeout if the configuration has none. Only the
 * node that runs the stop knows the unit, and shortens this time to what the unit needs. The other parts wait for the
 * whole of it. An action has the attribute only if it applies.
 */
export const TIMEOUT_LIMIT = 'timeout-limit';

/** The timeout of a stop or demotion. */
export interface EndingTimeout {
  readonly ms: number;
  /** Whether it comes from `TIMEOUT_LIMIT`. */
  readonly isLimit: boolean;
}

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
  pairs: [{ id: 'holdfast-unit-stop-timeout', name: TIMEOUT_LIMIT, value: '20min' }],
};

/** Adds `TIMEOUT_LIMIT` to the operation defaults. */
export function withUnitStopTimeout(configuration: Configuration, featureLevel: number): Configuration {
  // A default with a rule slows the policy engine down, so a cluster without units gets none.
  const hasUnits = [...namedAgents(configuration).keys()].some((agent) => agent.startsWith('systemd:'));
  if (!hasUnits || featureLevel < UNIT_STOP_TIMEOUT_LEVEL) return configuration;
  return { ...configuration, operationDefaults: [LAST_DEFAULT, ...configuration.operationDefaults] };
}
