import { readConfiguration } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { checkChangedDefaults } from '../../src/cluster/check-changed-defaults.ts';

const MONITOR = 'op monitor interval=10s';
const promotable = (id: string, agent: string, meta = '') =>
  `primitive ${id} ${agent} ${MONITOR} op monitor interval=9s role=Promoted\nclone ${id}s ${id} meta promotable=true ${meta}`;

function changesOf(text: string): string[] {
  return checkChangedDefaults(readConfiguration(text), ['n1', 'n2', 'n3']).map((each) =>
    each.text.replace('after the upgrade, for ', ''),
  );
}

test.each([
  ['primitive a Dummy', /^a: a role without a monitor/],
  [`primitive a systemd:nginx ${MONITOR}`, /^a: systemd refuses/],
  [`primitive a ocf:holdfast:service params ready_http="http://localhost/" ${MONITOR}`, /^a: ready_http/],
  [promotable('a', 'ocf:linbit:drbd params drbd_resource=r0'), /^a: a promotion needs fencing/],
  [
    `primitive a Filesystem params device=/dev/sdb directory=/srv fstype=ext4 ${MONITOR}\nclone as a`,
    /: a start fails/,
  ],
])('an upgrade changes one thing for: %s', (text, change) => {
  expect(changesOf(text)).toEqual([expect.stringMatching(change)]);
});

test('the replication mode changes only for a database that has not chosen it, and has a replica to spare', () => {
  const text = [
    promotable('three', 'ocf:holdfast:postgres'),
    promotable('two', 'ocf:holdfast:mariadb', 'clone-max=2'),
    promotable('chosen', 'ocf:holdfast:postgres params synchronous=on'),
  ].join('\n');
  expect(changesOf(text)).toEqual([
    expect.stringMatching(/^three: commits wait/),
    expect.stringMatching(/^two: synchronous=on is written/),
    expect.stringMatching(/three.*: replication is encrypted/),
    expect.stringMatching(/^two: a replica that was built from a dump/),
  ]);
});

test('nothing changes for a monitored address', () => {
  expect(changesOf(`primitive a ocf:holdfast:vip params ip=192.0.2.1 ${MONITOR}`)).toEqual([]);
});
