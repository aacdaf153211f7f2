import type { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { bootCluster } from '@holdfast/in-memory-cluster';
import { ConfigurationDraft, readStatements } from '../../../packages/shared/formats/src/index.ts';

/** The nodes have the IDs that Corosync gave them in the recordings. */
const CONFIGURATION = `
  node 1: n1
  node 2: n2
  node 3: n3
  property stonith-enabled=false no-quorum-policy=stop
  primitive d1 ocf:pacemaker:Dummy op monitor interval=10s timeout=20s
  primitive off ocf:pacemaker:Dummy meta target-role=Stopped
  primitive db ocf:pacemaker:Stateful op monitor interval=10s op monitor role=Promoted interval=11s
  clone db-clone db meta promotable=true
  location d1-on-n1 d1 50: n1`;

/** Boots three nodes with the resources of the recordings and waits until `db` is promoted on n3. */
export function bootRecordedCluster(world: InMemoryWorld): void {
  bootCluster(world, ['n1', 'n2', 'n3']);
  const draft = new ConfigurationDraft();
  draft.update(readStatements(CONFIGURATION, { source: 'test' }), 'create');
  world.configure('n1', draft.configuration());
  world.run(2000);
  const score = {
    node: 'n3',
    name: 'master-db',
    value: '10',
    lifetime: 'reboot',
    origin: 'agent',
  } as const;
  world.request('n1', { kind: 'attribute', ...score });
  const isPromoted = () => world.trail.some((line) => line.endsWith('n3 promote db'));
  if (!world.run(3000, isPromoted)) throw new Error('db was not promoted on n3');
  // From here on, the monitor reports the instance as promoted (exit code 8).
  world.faults.set('n3 monitor db', 8);
  world.run(1000);
}
