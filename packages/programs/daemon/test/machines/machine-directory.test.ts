import type { MachineFacts } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { MachineDirectory } from '../../src/machines/machine-directory.ts';
import { ConnectedServices } from '../peers/connected-services.ts';

const factsOf =
  (node: string, aheadMs = 0) =>
  (agents: readonly string[]) =>
    ({
      node,
      version: '1',
      wallMs: Date.now() + aheadMs,
      missing: agents,
      watchdog: { device: '/dev/watchdog', present: false },
      firewall: 'ufw',
      selinux: { domain: `${node}_t`, isEnforcing: true },
      ...(node === 'c' ? { timing: { heartbeatIntervalMs: 200, detectionTimeoutMs: 5000 } } : {}),
    }) satisfies MachineFacts;

test("collects each host's facts, and lists the nodes that are unreachable or too old", async () => {
  const nodes = new ConnectedServices();
  nodes.of('old');
  const there = nodes.of('c');
  new MachineDirectory(there, {
    facts: factsOf('c', 5000),
    secrets: async () => undefined,
    inspect: async (id) => `${id} on c`,
    others: () => [],
  });
  const old = new TextEncoder().encode('{"ok":false,"error":{"code":"UNKNOWN_PEER"}}');
  const here = new MachineDirectory(nodes.of('b'), {
    facts: factsOf('b'),
    secrets: async () => undefined,
    inspect: async (id) => `${id} on b`,
    others: () => ['c', 'old', 'away'],
  });
  const { machines, unheard } = await here.ofCluster({ agents: ['ocf:x:y'], inspect: 'pg' });
  expect(machines.map(({ data }) => data)).toEqual(['pg on b', 'pg on c']);
  expect(unheard).toEqual(['away', 'old']);
  expect(machines.map(({ node, missing, firewall }) => [node, missing, firewall])).toEqual([
    ['b', ['ocf:x:y'], 'ufw'],
    ['c', ['ocf:x:y'], 'ufw'],
  ]);
  expect(machines[1]?.selinux).toEqual({ domain: 'c_t', isEnforcing: true });
  expect(machines.map(({ timing }) => timing?.detectionTimeoutMs)).toEqual([undefined, 5000]);
  expect(Math.abs((machines[1]?.clockAheadMs ?? 0) - 5000)).toBeLessThan(1000);
  await expect(there.handleRequest('b', '/holdfast/machine/1', old)).rejects.toThrow(/agents is missing/);
});
