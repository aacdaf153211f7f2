import { expect, test } from 'vitest';
import { AVAILABLE, FloatingCluster, MONITOR, PREFERS_N1 } from './floating-cluster.ts';

test('a set is probed once, by its own agent, and taken over only when it is silent', () => {
  const set = `primitive vip ocf:holdfast:addresses params addresses="192.0.2.10; fd00::1" ${MONITOR} ${AVAILABLE}`;
  const cluster = new FloatingCluster(`${set}\n${PREFERS_N1}`);
  const { onRun } = cluster;
  const probes = new Set<string>();
  cluster.onRun = (host, run) => {
    onRun(host, run);
    if (run.operation === 'probe-address') probes.add(`${run.type} ${run.attributes.addresses}`);
  };
  cluster.cut('n1', 'n2');
  cluster.run(5000);
  expect([cluster.where('vip'), [...probes]]).toEqual([['n1'], ['addresses 192.0.2.10; fd00::1']]);
  cluster.kill('n1', true);
  expect(cluster.timeUntil('vip', ['n2'])).toBeLessThan(1000);
});

test('a takeover without a leader tells the probe and the start which entries the set has run without', () => {
  const set = `primitive vip ocf:holdfast:addresses params addresses="192.0.2.10; fd00::1" ${MONITOR} ${AVAILABLE}`;
  const record = '{"fd00::1":"in use"}';
  const cluster = new FloatingCluster(`${set}\n${PREFERS_N1}\nproperty skipped-entries-vip='${record}'`);
  const { onRun } = cluster;
  const told = new Set<string>();
  cluster.onRun = (host, run) => {
    onRun(host, run);
    if (run.attributes.CRM_meta_skipped_entries === record) told.add(run.operation);
  };
  cluster.kill('n1', true);
  cluster.timeUntil('vip', ['n2']);
  expect([...told]).toEqual(expect.arrayContaining(['probe-address', 'start']));
});

test('slow probes of many addresses delay a takeover only until each has answered once', () => {
  const ids = Array.from({ length: 12 }, (_, at) => `vip${at}`);
  const primitives = ids.map(
    (id, at) => `primitive ${id} ocf:holdfast:vip params ip=192.0.2.${at + 1} ${MONITOR}`,
  );
  const cluster = new FloatingCluster(
    `${primitives.join('\n')}\ngroup vip ${ids.join(' ')} ${AVAILABLE}\n${PREFERS_N1}`,
  );
  for (const [at, id] of ids.entries()) cluster.slow.set(`n2 probe-address ${id}`, 1500 + 230 * at);
  cluster.kill('n1', true);
  expect(cluster.timeUntil('vip0', ['n2'])).toBeLessThan(6000);
});
