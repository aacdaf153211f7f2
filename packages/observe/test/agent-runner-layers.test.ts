import type { AgentRunner } from '@holdfast/ports';
import { expect, test } from 'vitest';
import { MonitorMemory } from '../src/drills/monitor-memory.ts';
import { WarningDesk, type WarningDeskOptions } from '../src/early-warning/warning-desk.ts';
import { AgentMeter } from '../src/metrics/agent-meter.ts';

/** A runner that reports a process exit as soon as it is started. */
const runner: AgentRunner = {
  start: async (_, onProcessEnded) => onProcessEnded?.('db'),
  run: () => undefined,
  cancel: () => undefined,
  stop: async () => undefined,
};

test.each([
  ['the numbers', () => new AgentMeter().ofAgents(runner)],
  ['early warnings', () => new WarningDesk({} as WarningDeskOptions).ofAgents(runner)],
  ['drills', () => new MonitorMemory(runner)],
])('the agent runner decorator for %s forwards process exits', async (_, layered) => {
  const ended: string[] = [];
  await layered().start(
    () => undefined,
    (resource) => ended.push(resource),
  );
  expect(ended).toEqual(['db']);
});
