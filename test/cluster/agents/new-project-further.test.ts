// @module-tag soak

import { expect, test } from 'vitest';
import { downloadCommand } from '../../harness/private-network.ts';
import { inNewProject, PROJECTS } from './new-project.ts';

test.each(PROJECTS)('the test of a new project %s passes in TypeScript', (flag, result) => {
  const install = `${downloadCommand('npm').flat().join(' ')} install --prefer-offline --loglevel=error`;
  expect(inNewProject(flag, `${install}; npm test`)).toContain(result);
});
