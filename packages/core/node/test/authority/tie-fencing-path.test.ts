import { clusterWith, configure, serviceOn } from '@holdfast/in-memory-cluster';
import { describe, expect, test } from 'vitest';

const device = (id: string) =>
  `primitive ${id} stonith:fence_test meta provides=power params pcmk_host_check=none ip=${id}`;

/** Returns the fence agent runs against n2, as `ACTION DEVICE`, caused by an operator's request or a cut link. */
function runsAgainstIdleNode(cause: 'operator' | 'tie', statements: readonly string[]): string[] {
  const world = clusterWith(2, serviceOn('db', 'n1'), ...statements);
  const runs: string[] = [];
  world.onFence = (host, { action, nodeName, parameters }) => {
    if (host === 'n1' && nodeName === 'n2' && action !== 'status') runs.push(`${action} ${parameters.ip}`);
    if (runs.join() === 'off pdu-a,off pdu-b') world.kill('n2', true);
  };
  if (cause === 'tie') world.cut('n1', 'n2');
  else world.request('n1', { kind: 'fence', node: 'n2', action: 'reboot', origin: 'test' });
  world.run(3000);
  return runs;
}

describe('the tiebreaker selects the same fence devices as the leader', () => {
  const both = ['off pdu-a', 'off pdu-b', 'on pdu-a', 'on pdu-b'];
  const racks = 'node n1 attributes rack=1\nnode n2 attributes rack=1';

  test.each([
    ['a level chosen by attribute', `${racks}\nfencing_topology attr:rack=1 pdu-a,pdu-b`, both],
    ['a level chosen by pattern', 'fencing_topology pattern:n.* pdu-a,pdu-b', both],
    ['a level chosen by name', 'fencing_topology n1: pdu-a,pdu-b n2: pdu-a,pdu-b', both],
    [
      'a device that a constraint bans',
      'location not-here pdu-a -inf: n1\nlocation nor-there pdu-a -inf: n2',
      ['reboot pdu-b'],
    ],
    ['a device in a stopped clone', 'clone pdus pdu-a meta target-role=Stopped', ['reboot pdu-b']],
    ['a device in a stopped group', 'group pdus pdu-a meta target-role=Stopped', ['reboot pdu-b']],
  ])('%s', (_, statement, expected) => {
    const statements = [`${device('pdu-a')} priority=10`, device('pdu-b'), statement];
    expect(runsAgainstIdleNode('tie', statements)).toEqual(expected);
    expect(runsAgainstIdleNode('operator', statements)).toEqual(expected);
  });

  test('and selects none once the clone of the only device is stopped', () => {
    const world = clusterWith(2, serviceOn('db', 'n1'), device('pdu'), 'clone fencing pdu');
    configure(world, 'clone fencing pdu meta target-role=Stopped');
    world.run(2000);
    expect(world.leader()?.node?.status()?.fencing.configured).toBe(false);
    world.cut('n1', 'n2');
    world.run(30_000);
    expect(world.fenceRuns).toEqual([]);
  });
});
