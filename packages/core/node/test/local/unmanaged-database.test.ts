import { CrmCluster, FENCING } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const clone = (isManaged: boolean) => `clone dbs db meta promotable=true is-managed=${isManaged}`;

test('the monitors of a database are told while it is unmanaged, because they can restart its server', () => {
  const cluster = new CrmCluster(
    `${FENCING}\nprimitive db ocf:holdfast:postgres op monitor interval=1s\n${clone(true)}`,
  );
  const last = new Map<string, string | undefined>();
  cluster.onRun = (host, { resource, attributes }) => {
    if (resource === 'db') last.set(host, attributes.CRM_meta_hands_off);
  };
  for (const isManaged of [false, true]) {
    last.clear();
    cluster.load(clone(isManaged), 3000);
    expect([...last.values()]).toEqual(Array(3).fill(isManaged ? undefined : 'true'));
  }
});
