import type { AgentRunner } from '@holdfast/ports';
import { expect, test } from 'vitest';
import { OutOfBandRunner } from '../../drills/src/out-of-band-runner.ts';
import {
  EarlyWarningMonitor,
  type EarlyWarningOptions,
} from '../../early-warning/src/early-warning-monitor.ts';
import { AgentMeter } from '../src/agent-meter.ts';

/** A runner that reports a process exit as soon as it is started. */
const runner: AgentRunner = {
  start: async (_, onProcessEnded) => onProcessEnded?.('db'),
  run: () => undefined,
  cancel: () => undefined,
  stop: async () => undefined,
};

test.each([
  ['metrics', () => new AgentMeter().wrapAgentRunner(runner)],
  ['early warnings', () => new EarlyWarningMonitor({} as EarlyWarningOptions).wrapAgentRunner(runner)],
  ['drills', () => new OutOfBandRunner(runner)],
])('the agent runner decorator for %s forwards process exits', async (_, layered) => {
  const exited: string[] = [];
  await layered().start(
    () => undefined,
    (resource) => exited.push(resource),
  );
  expect(exited).toEqual(['db']);
});
