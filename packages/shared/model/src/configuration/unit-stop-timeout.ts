import { namedAgents } from '../validate/named-agents.ts';
import type { AttributeBlock } from './attributes.ts';
import type { Configuration } from './configuration.ts';
import { GUARDED_CLASSES } from './guarded-units.ts';

/** Lowest feature level at which every node understands `TIMEOUT_LIMIT`. */
const UNIT_STOP_TIMEOUT_LEVEL = 11;

/**
 * The attribute that takes the place of the timeout in the stop of a unit or init script if the configuration has none.
 * The node that runs the stop ends it earlier unless systemd is still at work. The other parts wait for the whole of
 * this time. An action has the attribute only if it applies.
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
        {
          kind: 'rule',
          id: 'holdfast-unit-stop-classes',
          booleanOp: 'or',
          expressions: GUARDED_CLASSES.map((each) => ({
            kind: 'resource',
            id: `holdfast-unit-stop-${each}`,
            class: each,
          })),
        },
        { kind: 'operation', id: 'holdfast-unit-stop-operation', name: 'stop' },
      ],
    },
  ],
  pairs: [{ id: 'holdfast-unit-stop-timeout', name: TIMEOUT_LIMIT, value: '20min' }],
};

/** Adds `TIMEOUT_LIMIT` to the operation defaults. */
export function withUnitStopTimeout(configuration: Configuration, featureLevel: number): Configuration {
  // A default with a rule slows the policy engine down, so a cluster without units gets none.
  const hasUnits = [...namedAgents(configuration).keys()].some((agent) =>
    GUARDED_CLASSES.some((each) => agent.startsWith(`${each}:`)),
  );
  if (!hasUnits || featureLevel < UNIT_STOP_TIMEOUT_LEVEL) return configuration;
  return { ...configuration, operationDefaults: [LAST_DEFAULT, ...configuration.operationDefaults] };
}
