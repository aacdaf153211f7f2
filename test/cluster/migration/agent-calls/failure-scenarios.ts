import { failNext, type Scenario, service } from './scenario.ts';

const crash = (id: string) => ({ m1: `rm /run/recorder.${id}` });
const monitor = (onFail: string) => `op monitor interval=2s timeout=20s on-fail=${onFail}`;
const FAILED_TWICE = ['monitor/2s twice@m1=1', 'stop slow@m1, monitor/2s twice@m1=7', 'stop twice@m1'];

/** Scenarios in which an action of a primitive fails. */
export const FAILURE_SCENARIOS: readonly Scenario[] = [
  {
    name: 'a failed monitor restarts a resource in place until migration-threshold, and failure-timeout returns it',
    steps: [
      {
        configure: service('weak', 'meta migration-threshold=2 failure-timeout=20s'),
        calls: ['start weak@m1'],
      },
      { run: crash('weak'), calls: ['monitor/2s weak@m1=7', 'stop weak@m1', 'start weak@m1'] },
      {
        run: { m1: failNext('weak', 'monitor') },
        calls: ['monitor/2s weak@m1=1', 'stop weak@m1', 'start weak@m2', 'stop weak@m2', 'start weak@m1'],
        waits: [['monitor/2s weak@m1=1', 'stop weak@m2', 20]],
      },
    ],
  },
  {
    name: 'a crash fails two monitors in different ways before the recovery',
    steps: [
      {
        configure: `${service('twice', 'meta migration-threshold=2')}${service('slow')}order o inf: twice slow`,
        calls: ['start twice@m1', 'start slow@m1'],
      },
      {
        run: { m1: `echo 6 > /srv/slow.stop.sleep; ${failNext('twice', 'monitor')}; ${crash('twice').m1}` },
        calls: [...FAILED_TWICE, 'start twice@m2', 'start slow@m1'],
        holdfast: {
          calls: [...FAILED_TWICE, 'start twice@m1', 'start slow@m1'],
          difference: 'A monitor that fails again with another code',
        },
      },
    ],
  },
  {
    name: 'on-fail=stop stops a resource, and on-fail=ignore leaves it',
    steps: [
      {
        configure: service('halted', '', monitor('stop')) + service('ignored', '', monitor('ignore')),
        calls: ['start halted@m1, start ignored@m1'],
      },
      { run: crash('halted'), calls: ['monitor/2s halted@m1=7', 'stop halted@m1'] },
      { run: { m1: failNext('ignored', 'monitor') }, calls: ['monitor/2s ignored@m1=1'], lasts: 6 },
    ],
  },
  {
    name: 'on-fail=standby evacuates the node',
    leavesDamage: true,
    steps: [
      {
        configure: `${service('canary', '', monitor('standby'))}${service('other')}order o inf: canary other`,
        calls: ['start canary@m1', 'start other@m1'],
      },
      {
        run: crash('canary'),
        calls: [
          'monitor/2s canary@m1=7',
          'stop other@m1',
          'stop canary@m1',
          'start canary@m2',
          'start other@m2',
        ],
      },
    ],
  },
  {
    name: 'a failed start moves a resource, and a cleanup returns it',
    steps: [
      {
        run: { m1: failNext('unready', 'start') },
        configure: service('unready'),
        calls: ['start unready@m1=1', 'stop unready@m1', 'start unready@m2'],
      },
      {
        run: { m1: 'crm_resource --cleanup --resource unready' },
        calls: ['stop unready@m2', 'start unready@m1'],
      },
    ],
  },
  {
    name: 'a start that exceeds its timeout is killed',
    steps: [
      {
        run: { m1: 'echo 30 > /srv/hung.start.sleep' },
        configure: service('hung', 'op start timeout=4s'),
        calls: ['start hung@m1', 'stop hung@m1', 'start hung@m2'],
        waits: [['start hung@m1', 'stop hung@m1', 4]],
      },
    ],
  },
  {
    name: 'a probe that finds no installation excludes the node, and a misconfigured start stops the resource',
    steps: [
      {
        run: { m1: failNext('absent', 'monitor', 5), m2: failNext('absent', 'start', 6) },
        configure: service('absent'),
        calls: ['probe absent@m1=5', 'start absent@m2=6', 'stop absent@m2'],
      },
    ],
  },
  {
    name: 'a probe that finds two instances stops both',
    steps: [
      {
        run: { m2: 'echo 0 0 > /run/recorder.twice', m3: 'echo 0 0 > /run/recorder.twice' },
        configure: service('twice'),
        calls: ['stop twice@m2, stop twice@m3', 'start twice@m1'],
      },
    ],
  },
  {
    name: 'a failed stop fences the node',
    leavesDamage: true,
    steps: [
      { configure: `${service('stuck')}location stuck-on-m3 stuck 300: m3`, calls: ['start stuck@m3'] },
      {
        run: { m3: failNext('stuck', 'stop') },
        configure: service('stuck'),
        calls: ['stop stuck@m3=1', 'start stuck@m1'],
      },
    ],
  },
  {
    name: 'a failed stop with on-fail=block starts nothing elsewhere',
    leavesDamage: true,
    steps: [
      { configure: service('blocked', 'op stop timeout=20s on-fail=block'), calls: ['start blocked@m1'] },
      {
        run: { m1: `${failNext('blocked', 'stop')}; crm_resource --ban --resource blocked --node m1` },
        calls: ['stop blocked@m1=1'],
        lasts: 6,
      },
    ],
  },
];
