// @module-tag system

import { afterEach, beforeEach, describe, onTestFinished, test } from 'vitest';
import { startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { MISSING_LIBRARY, sectionsOf, TutorialSteps } from './tutorial-steps.ts';

const SHELL = 'writing-agents-shell.md';
const PYTHON = 'writing-agents-python.md';
const REMOVAL = '## 5. Remove';

if (MISSING_LIBRARY) console.warn(`the agent tutorials: skipped, ${MISSING_LIBRARY}`);

describe.skipIf(MISSING_LIBRARY)('the agent tutorials', () => {
  let steps: TutorialSteps;

  beforeEach(() => {
    steps = new TutorialSteps();
  });

  afterEach(() => steps.close());

  test.each([SHELL, PYTHON])('%s shows what `holdfast agent test` prints for its agent', (page) => {
    steps.follow(sectionsOf(page, '## 1. Write', '## 3. Install'));
  });

  test('and the guide to debugging work on a cluster, and show its output', { tags: 'soak' }, async () => {
    const cluster = await startLoopbackCluster({ settings: { ocfRoot: steps.ocfRoot } });
    onTestFinished(() => cluster.close());
    const parts = [
      sectionsOf(SHELL, '## 1. Write', REMOVAL),
      sectionsOf('debugging-agents.md'),
      sectionsOf(SHELL, REMOVAL),
      sectionsOf(PYTHON),
    ];
    for (const part of parts) steps.follow(part, cluster.record.members[0]?.socket);
  });
});
