// @module-tag soak

import { onTestFinished, test } from 'vitest';
import { MISSING_LIBRARY, sectionsOf, TutorialSteps } from './tutorial-steps.ts';

if (MISSING_LIBRARY) console.warn(`the agent tutorials: skipped, ${MISSING_LIBRARY}`);

test.skipIf(MISSING_LIBRARY).each(['writing-agents-shell.md', 'writing-agents-python.md'])(
  '%s shows what `holdfast agent test` prints for its agent',
  (page) => {
    const steps = new TutorialSteps();
    onTestFinished(() => steps.close());
    steps.follow(sectionsOf(page, '## 1. Write', '## 3. Install'));
  },
);
