import { traitsByName } from '@holdfast/fencing';
import { fenceDevice } from '@holdfast/in-memory-cluster';
import { EMPTY_CONFIGURATION } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { ConfigurationFacts } from '../../../../../shared/model/src/configuration/configuration-facts.ts';
import { FenceSetup } from '../../../src/fence-setup.ts';
import { FenceCoordinator } from '../../../src/leader/fencing/fence-coordinator.ts';
import type { FenceExecutor } from '../../../src/local/fence-executor.ts';
import type { NodeContext } from '../../../src/node-context.ts';
import { createFenceService } from '../../../src/node-fencing.ts';

function coordinator(): FenceCoordinator {
  const configuration = { ...EMPTY_CONFIGURATION, resources: [fenceDevice()] };
  const ownershipRecords = { mayHold: () => false };
  const state = { members: new Map(), ownershipRecords, configIndex: 1, configuration: { configuration } };
  const replica = { state, facts: new ConfigurationFacts(configuration), consensus: { term: 1, self: 'n1' } };
  const outbox = { log: () => undefined };
  const fenceAgents = { version: 0, traitsOf: traitsByName };
  const fenceSetup = new FenceSetup(replica as unknown as NodeContext['replica'], fenceAgents);
  const context = {
    replica,
    nowMs: 0,
    wallMs: 0,
    random: () => 0,
    outbox,
    fenceAgents,
    fenceSetup,
    dirtyFlags: {},
    options: { name: 'n1' },
  } as unknown as NodeContext;
  return new FenceCoordinator(context, {
    service: createFenceService(context, {} as FenceExecutor),
    hosts: { of: () => ['n1'], bans: {} },
    leases: { newestGrantMs: () => 0 },
  });
}

function ordered(all: FenceCoordinator, action: 'on' | 'off' | 'reboot'): string[] {
  const answers: string[] = [];
  all.order('n3', action, 'test', 'test', (confirmed, reason) => answers.push(`${confirmed}: ${reason}`));
  return answers;
}

describe('a fence order while another order for the same node is in progress', () => {
  test('shares the result of the earlier order if that provides the required confirmation', () => {
    const all = coordinator();
    expect([ordered(all, 'reboot'), ordered(all, 'off')]).toEqual([[], []]);
  });

  // Regression test: a successful power-on was taken as confirmation that the node was fenced.
  test.each(['off', 'reboot'] as const)('is refused while the node is being powered on: %s', (action) => {
    const all = coordinator();
    expect(ordered(all, 'on')).toEqual([]);
    expect(ordered(all, action)).toEqual(['false: another fencing request for the node is in progress']);
  });
});
