// @module-tag soak

import { describe, expect, test } from 'vitest';
import { inNewProject, PROJECTS } from './new-project.ts';
import { MISSING_LIBRARY } from './tutorial-steps.ts';

describe.each(PROJECTS)('the test of a new project %s', (flag, result) => {
  test.skipIf(MISSING_LIBRARY).each(['shell', 'python'])('passes in %s', (language) => {
    expect(inNewProject(`--language ${language} ${flag}`, './test.sh')).toContain(result);
  });
});
