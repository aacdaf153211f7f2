import { failNext, type Scenario, service } from './scenario.ts';

/** Returns a promotable clone on m1 and m2. */
const pair = (id: string, meta = '', promotedMonitor = '') => `
primitive ${id} ocf:test:recorder op monitor interval=3s timeout=20s \
  op monitor interval=2s timeout=20s role=Promoted ${promotedMonitor}
clone ${id}s ${id} meta promotable=true clone-max=2 ${meta}
location ${id}-not-on-m3 ${id}s resource-discovery=never -inf: m3`;

const score = (id: string, value: number) => `crm_attribute --lifetime reboot -n master-${id} -v ${value}`;
const onBoth = (call: string) => `${call}@m1, ${call}@m2`;

const guest = (id: string) => ({
  configure: service(id, 'meta allow-migrate=true'),
  calls: [`start ${id}@m1`],
});
const evict = (id: string) => `crm_resource --ban --resource ${id} --node m1`;

/** Scenarios of promotion and live migration. */
export const ROLE_SCENARIOS: readonly Scenario[] = [
  {
    name: 'a promotion and a switchover notify all instances',
    steps: [
      { configure: pair('db', 'notify=true'), calls: [onBoth('start db'), onBoth('post-start db')] },
      {
        run: { m1: score('db', 10) },
        calls: [onBoth('pre-promote db'), 'promote db@m1', onBoth('post-promote db')],
      },
      {
        run: { m2: score('db', 20) },
        calls: [
          onBoth('pre-demote db'),
          'demote db@m1',
          onBoth('post-demote db'),
          onBoth('pre-promote db'),
          'promote db@m2',
          onBoth('post-promote db'),
        ],
      },
    ],
  },
  {
    name: 'the survivor is notified of the loss of the promoted instance',
    leavesDamage: true,
    steps: [
      { configure: pair('lost', 'notify=true'), calls: [onBoth('start lost'), onBoth('post-start lost')] },
      {
        run: { m2: score('lost', 20) },
        calls: [onBoth('pre-promote lost'), 'promote lost@m2', onBoth('post-promote lost')],
      },
      { run: { m1: score('lost', 10) }, calls: [] },
      {
        powerOff: 'm2',
        calls: [
          'pre-demote lost@m1',
          'post-demote lost@m1',
          'pre-stop lost@m1',
          'post-stop lost@m1',
          'pre-promote lost@m1',
          'promote lost@m1',
          'post-promote lost@m1',
        ],
      },
    ],
  },
  {
    name: 'the winner of a tie is notified of the loss of the promoted instance',
    nodes: 2,
    leavesDamage: true,
    steps: [
      {
        configure: pair('tied', 'notify=true').replace(/location .*/, ''),
        calls: [onBoth('start tied'), onBoth('post-start tied')],
      },
      {
        run: { m1: score('tied', 20) },
        calls: [onBoth('pre-promote tied'), 'promote tied@m1', onBoth('post-promote tied')],
      },
      { run: { m2: score('tied', 10) }, calls: [] },
      {
        powerOff: 'm1',
        calls: [
          'pre-demote tied@m2',
          'post-demote tied@m2',
          'pre-stop tied@m2',
          'post-stop tied@m2',
          'pre-promote tied@m2',
          'promote tied@m2',
          'post-promote tied@m2',
        ],
      },
    ],
  },
  {
    name: 'a failed promotion restarts the instance',
    steps: [
      { configure: pair('shy'), calls: [onBoth('start shy')] },
      {
        run: { m1: `${failNext('shy', 'promote')}; ${score('shy', 10)}` },
        calls: ['promote shy@m1=1', 'demote shy@m1', 'stop shy@m1', 'start shy@m1'],
      },
    ],
  },
  {
    name: 'a failed demotion stops the instance before another is promoted',
    steps: [
      { configure: pair('proud'), calls: [onBoth('start proud')] },
      { run: { m1: score('proud', 10) }, calls: ['promote proud@m1'] },
      {
        run: { m1: failNext('proud', 'demote'), m2: score('proud', 20) },
        calls: ['demote proud@m1=1', 'stop proud@m1', 'start proud@m1', 'promote proud@m2'],
      },
    ],
  },
  {
    name: 'on-fail=demote recovers a promoted instance without a restart',
    steps: [
      { configure: pair('soft', '', 'on-fail=demote'), calls: [onBoth('start soft')] },
      { run: { m1: score('soft', 10) }, calls: ['promote soft@m1'] },
      {
        run: { m1: failNext('soft', 'monitor', 9) },
        calls: ['monitor/2s soft@m1=9', 'demote soft@m1', 'promote soft@m1'],
      },
    ],
  },
  {
    name: 'a live migration runs on the source, on the target, and then stops the source',
    steps: [
      guest('vm'),
      { run: { m1: evict('vm') }, calls: ['migrate_to vm@m1', 'migrate_from vm@m2', 'stop vm@m1'] },
    ],
  },
  {
    name: 'a failed migrate_to is recovered',
    steps: [
      guest('heavy'),
      {
        run: { m1: `${failNext('heavy', 'migrate_to')}; ${evict('heavy')}` },
        calls: ['migrate_to heavy@m1=1', onBoth('stop heavy'), 'start heavy@m2'],
        holdfast: { calls: ['migrate_to heavy@m1=1'], difference: 'A failed `migrate_to`' },
      },
    ],
  },
  {
    name: 'a failed migrate_from is recovered',
    steps: [
      guest('unwelcome'),
      {
        run: { m2: failNext('unwelcome', 'migrate_from'), m1: evict('unwelcome') },
        calls: [
          'migrate_to unwelcome@m1',
          'migrate_from unwelcome@m2=1',
          onBoth('stop unwelcome'),
          'start unwelcome@m2',
        ],
      },
    ],
  },
];
