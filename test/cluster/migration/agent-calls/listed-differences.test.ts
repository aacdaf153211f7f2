import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../../../harness/paths.ts';
import { ADDITIONAL_VARIABLES, DIFFERING_VARIABLES } from './compare-calls.ts';
import { FAILURE_SCENARIOS } from './failure-scenarios.ts';
import { ROLE_SCENARIOS } from './role-scenarios.ts';
import { SETTING_SCENARIOS } from './setting-scenarios.ts';

const SCENARIOS = [...SETTING_SCENARIOS, ...FAILURE_SCENARIOS, ...ROLE_SCENARIOS];

test('the manual lists every difference that the comparison tolerates', () => {
  const manual = readFileSync(join(ROOT, 'docs/moving-from-pacemaker.md'), 'utf8');
  const cases = manual.match(/^\| [^|]+/gm)?.join('\n');
  const steps = SCENARIOS.flatMap((scenario) => scenario.steps);
  const variables = [...ADDITIONAL_VARIABLES, ...DIFFERING_VARIABLES].map((name) => `\`${name}\``);
  for (const text of [...variables, ...steps.flatMap(({ holdfast }) => holdfast?.difference ?? [])])
    expect(cases).toContain(text);
});
