// @module-tag system

import { compare, ObservedCluster } from './observed-cluster.ts';

const LISTED = 'pcmk_host_list="n1 n2 n3 n4 n5"';
const STATUS = 'pcmk_host_check=status';
const DEVICE = 'primitive power stonith:fence_test meta provides=power params ipport=1';

interface Scenario {
  /** Parameters that the device has in both runs. */
  readonly fixed?: string;
  readonly action?: 'reboot' | 'off' | 'on';
  readonly fails?: true;
}

/** Asks the cluster to fence n2, and returns the calls of the agent with their delay in seconds. */
function fence(parameter: string, { fixed = LISTED, action = 'reboot', fails }: Scenario = {}) {
  const cluster = new ObservedCluster(`${DEVICE} ${fixed} ${parameter}`);
  cluster.fenceWorks = !fails;
  const { nowMs } = cluster;
  const id = cluster.request('n1', { kind: 'fence', node: 'n2', action, origin: 'test' });
  cluster.run(30_000, () => cluster.answers.has(id));
  return cluster.fenceCalls
    .filter(({ nodeName, targetArgument }) => nodeName === 'n2' && targetArgument !== 'none')
    .map((call) => ({ ...call, delay: Math.floor((call.atMs - nowMs) / 1000) }));
}

type Call = ReturnType<typeof fence>[number];
const first = (field: keyof Call, scenario?: Scenario) => (parameter: string) =>
  fence(parameter, scenario)[0]?.[field];
const tries = (action: 'reboot' | 'off' | 'on') => (parameter: string) =>
  fence(parameter, { action, fails: true }).length;
const monitor = (field: 'action' | 'timeoutMs' | 'attempts') => (parameter: string) =>
  new ObservedCluster(`${DEVICE} ${LISTED} ${parameter} op monitor interval=1s`).fenceCalls.findLast(
    ({ attempts }) => attempts,
  )?.[field];

compare(
  (setting) => setting,
  [
    [
      'device pcmk_host_list takes effect',
      'pcmk_host_list=n3',
      (each) => fence(each, { fixed: '' }).length,
      [1, 0],
    ],
    [
      'device pcmk_host_map takes effect',
      'pcmk_host_map=n2:7',
      first('target', { action: 'off' }),
      ['n2', '7'],
    ],
    ['device pcmk_host_check takes effect', STATUS, first('targetCheck', { fixed: '' }), ['list', 'status']],
    [
      'device pcmk_host_argument takes effect',
      'pcmk_host_argument=vm',
      first('targetArgument'),
      [undefined, 'vm'],
    ],
    ['device pcmk_delay_base takes effect', 'pcmk_delay_base=5s', first('delay'), [0, 5]],
    [
      'device pcmk_delay_max takes effect',
      'pcmk_delay_max=25s',
      (each) => first('delay')(each) === 0,
      [true, false],
    ],
    [
      'device pcmk_action_limit takes effect',
      'pcmk_action_limit=2',
      (parameter) => {
        const cluster = new ObservedCluster(`${DEVICE} ${LISTED} ${parameter}`, [
          'n1',
          'n2',
          'n3',
          'n4',
          'n5',
        ]);
        cluster.fenceMs = { power: 3000, answer: 0 };
        for (const node of ['n2', 'n3'])
          cluster.request('n1', { kind: 'fence', node, action: 'reboot', origin: 'test' });
        cluster.run(2000);
        return cluster.fenceRuns.filter((line) => line.includes('reboot')).length;
      },
      [1, 2],
    ],
    ['device pcmk_reboot_action takes effect', 'pcmk_reboot_action=off', first('action'), ['reboot', 'off']],
    ['device pcmk_reboot_timeout takes effect', 'pcmk_reboot_timeout=7s', first('timeoutMs'), [60_000, 7000]],
    ['device pcmk_reboot_retries takes effect', 'pcmk_reboot_retries=5', tries('reboot'), [3, 6]],
    [
      'device pcmk_off_action takes effect',
      'pcmk_off_action=halt',
      first('action', { action: 'off' }),
      ['off', 'halt'],
    ],
    [
      'device pcmk_off_timeout takes effect',
      'pcmk_off_timeout=7s',
      first('timeoutMs', { action: 'off' }),
      [60_000, 7000],
    ],
    ['device pcmk_off_retries takes effect', 'pcmk_off_retries=5', tries('off'), [3, 6]],
    [
      'device pcmk_on_action takes effect',
      'pcmk_on_action=wake',
      first('action', { action: 'on' }),
      ['on', 'wake'],
    ],
    [
      'device pcmk_on_timeout takes effect',
      'pcmk_on_timeout=7s',
      first('timeoutMs', { action: 'on' }),
      [60_000, 7000],
    ],
    ['device pcmk_on_retries takes effect', 'pcmk_on_retries=5', tries('on'), [3, 6]],
    [
      'device pcmk_monitor_action takes effect',
      'pcmk_monitor_action=list',
      monitor('action'),
      ['monitor', 'list'],
    ],
    [
      'device pcmk_monitor_timeout takes effect',
      'pcmk_monitor_timeout=7s',
      monitor('timeoutMs'),
      [20_000, 7000],
    ],
    ['device pcmk_monitor_retries takes effect', 'pcmk_monitor_retries=5', monitor('attempts'), [2, 5]],
    // The tests of the executor show what it does with the fields of the query.
    [
      'device pcmk_list_action takes effect',
      'pcmk_list_action=names',
      first('checkAction', { fixed: '' }),
      ['list', 'names'],
    ],
    [
      'device pcmk_list_timeout takes effect',
      'pcmk_list_timeout=7s',
      first('checkTimeoutMs', { fixed: '' }),
      [undefined, 7000],
    ],
    [
      'device pcmk_list_retries takes effect',
      'pcmk_list_retries=5',
      first('checkAttempts', { fixed: '' }),
      [1, 5],
    ],
    [
      'device pcmk_status_action takes effect',
      'pcmk_status_action=state',
      first('checkAction', { fixed: STATUS }),
      ['status', 'state'],
    ],
    [
      'device pcmk_status_timeout takes effect: it adds to that of the action',
      'pcmk_status_timeout=7s',
      first('timeoutMs', { fixed: STATUS }),
      [60_000, 67_000],
    ],
    [
      'device pcmk_status_retries takes effect',
      'pcmk_status_retries=5',
      first('checkAttempts', { fixed: STATUS }),
      [1, 5],
    ],
  ],
);
