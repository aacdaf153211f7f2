// @module-tag soak

import { onTestFinished, test } from 'vitest';
import { startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { MISSING_LIBRARY, sectionsOf, TutorialSteps } from './tutorial-steps.ts';

const SHELL = 'writing-agents-shell.md';
const PYTHON = 'writing-agents-python.md';
const REMOVAL = '## 5. Remove';

if (MISSING_LIBRARY) console.warn(`the agent tutorials: skipped, ${MISSING_LIBRARY}`);

test.skipIf(MISSING_LIBRARY)(
  'the agent tutorials and the guide to debugging work on a cluster, and show its output',
  async () => {
    const steps = new TutorialSteps();
    onTestFinished(() => steps.close());
    const cluster = await startLoopbackCluster({ settings: { ocfRoot: steps.ocfRoot } });
    onTestFinished(() => cluster.close());
    const parts = [
      sectionsOf(SHELL, '## 1. Write', REMOVAL),
      sectionsOf('debugging-agents.md'),
      sectionsOf(SHELL, REMOVAL),
      sectionsOf(PYTHON),
    ];
    for (const part of parts) steps.follow(part, cluster.record.members[0]?.socket);
  },
);
