import { failNext, preferences, type Scenario, service } from './scenario.ts';

const GROUP = `
primitive disk ocf:test:recorder params fixed="two words" op monitor interval=2s timeout=15s op start timeout=25s
primitive app ocf:test:recorder meta migration-threshold=5 owner=shop op monitor interval=3s timeout=20s
${preferences('stack')}`;

const KEEP_REMOVED = 'property stop-orphan-resources=false\n';

/** A fence device that only m2 may use. */
const device = (parameters: string) => `
primitive device stonith:fence_recorder meta provides=power ${parameters}
location device-on-m2 device rule -inf: #uname ne m2`;

/** Scenarios in which nothing fails by itself: settings, and changes of the configuration. */
export const SETTING_SCENARIOS: readonly Scenario[] = [
  {
    name: 'a group starts in order and stops in reverse order',
    steps: [
      { configure: `${GROUP}group stack disk app`, calls: ['start disk@m1', 'start app@m1'] },
      {
        configure: `${GROUP}group stack disk app meta target-role=Stopped`,
        calls: ['stop app@m1', 'stop disk@m1'],
      },
    ],
  },
  {
    name: 'the start-delay of a monitor lets a service warm up',
    steps: [
      {
        configure: service('warm', 'params warmup=3', 'op monitor interval=1s timeout=20s start-delay=4s'),
        calls: ['start warm@m1'],
        waits: [['start warm@m1', 'monitor/1s warm@m1', 4]],
      },
    ],
  },
  {
    name: 'start-delay postpones a start and a stop',
    steps: [
      {
        configure: service('late', 'op start timeout=20s start-delay=5s op stop timeout=20s start-delay=3s'),
        calls: ['start late@m1'],
        waits: [['event', 'start late@m1', 5]],
      },
      {
        run: {
          m1: 'crm_resource --resource late --meta --set-parameter target-role --parameter-value Stopped',
        },
        calls: ['stop late@m1'],
        waits: [['event', 'stop late@m1', 3]],
      },
    ],
  },
  {
    name: 'interval-origin aligns the first monitor',
    steps: [
      {
        configure: service('aligned', '', 'op monitor interval=60s interval-origin="ORIGIN"'),
        calls: ['start aligned@m1'],
        waits: [['event', 'monitor/60s aligned@m1', 15]],
      },
    ],
  },
  {
    name: 'monitors receive their own parameters and check levels',
    steps: [
      {
        configure: service(
          'deep',
          'params level=1 op monitor interval=3s timeout=10s OCF_CHECK_LEVEL=10',
          'op monitor interval=2s timeout=20s on-fail=restart',
        ),
        calls: ['start deep@m1'],
        lasts: 6,
      },
    ],
  },
  {
    name: 'a removed resource is stopped with the parameters of its start',
    steps: [
      { configure: service('gone', 'params fixed=old'), calls: ['start gone@m1'] },
      { configure: '', calls: ['stop gone@m1'] },
    ],
  },
  {
    name: 'stop-removed-resources=false keeps a removed resource running until it is reset',
    steps: [
      { configure: KEEP_REMOVED + service('kept'), calls: ['start kept@m1'] },
      { configure: KEEP_REMOVED, calls: [], lasts: 4 },
      { configure: '', calls: ['stop kept@m1'] },
    ],
  },
  {
    name: 'shutdown-lock keeps a resource for the node that was shut down',
    steps: [
      {
        configure: `property shutdown-lock=true
primitive locked ocf:test:recorder op monitor interval=2s
location locked-on-m3 locked 100: m3`,
        calls: ['start locked@m3'],
      },
      { shutDown: 'm3', calls: ['stop locked@m3'], lasts: 8 },
      { rejoin: 'm3', calls: ['start locked@m3'] },
    ],
  },
  {
    name: 'shutdown-lock-limit releases the resource',
    leavesDamage: true,
    steps: [
      {
        configure: `property shutdown-lock=true shutdown-lock-limit=10s
${service('limited')}location limited-on-m3 limited 300: m3`,
        calls: ['start limited@m3'],
      },
      {
        shutDown: 'm3',
        calls: ['stop limited@m3', 'start limited@m1'],
        waits: [['event', 'start limited@m1', 9]],
      },
    ],
  },
  {
    name: 'a changed parameter restarts a resource, whether or not it is private',
    steps: [
      { configure: service('secret', 'params fixed=a passwd=old'), calls: ['start secret@m1'] },
      {
        configure: service('secret', 'params fixed=b passwd=old'),
        calls: ['stop secret@m1', 'start secret@m1'],
      },
      {
        configure: service('secret', 'params fixed=b passwd=new'),
        calls: ['stop secret@m1', 'start secret@m1'],
      },
    ],
  },
  {
    name: 'a reloadable parameter is reloaded',
    steps: [
      { configure: service('tuned', 'params level=1'), calls: ['start tuned@m1'] },
      { configure: service('tuned', 'params level=2'), calls: ['reload-agent tuned@m1'] },
    ],
  },
  {
    name: 'a failed reload restarts the resource',
    steps: [
      { configure: service('stubborn', 'params level=1'), calls: ['start stubborn@m1'] },
      {
        run: { m1: failNext('stubborn', 'reload-agent') },
        configure: service('stubborn', 'params level=2'),
        calls: ['reload-agent stubborn@m1=1', 'stop stubborn@m1', 'start stubborn@m2'],
        holdfast: {
          calls: ['reload-agent stubborn@m1=1', 'stop stubborn@m1', 'start stubborn@m1'],
          difference: 'A failed reload',
        },
      },
    ],
  },
  {
    name: 'a dampened attribute moves a resource only when it lasts',
    steps: [
      {
        configure: `${service('pinged')}location needs-uplink pinged rule -inf: uplink eq down`,
        calls: ['start pinged@m1'],
      },
      {
        run: { m1: 'attrd_updater -n uplink -B down -d 4s && attrd_updater -n uplink -B up -d 4s' },
        calls: [],
        lasts: 5,
      },
      {
        run: { m1: 'attrd_updater -n uplink -B down -d 4s' },
        calls: ['stop pinged@m1', 'start pinged@m2'],
        waits: [['event', 'stop pinged@m1', 4]],
      },
    ],
  },
  {
    name: 'maintenance suspends the monitors, and its end reveals a failure',
    steps: [
      { configure: service('serviced'), calls: ['start serviced@m1'] },
      { configure: service('serviced', 'meta maintenance=true'), calls: [] },
      { run: { m1: 'rm /run/recorder.serviced' }, calls: [], lasts: 5 },
      {
        configure: service('serviced'),
        calls: ['monitor/2s serviced@m1=7', 'stop serviced@m1', 'start serviced@m1'],
      },
    ],
  },
  {
    name: 'a rule selects the parameters of a fence device',
    leavesDamage: true,
    steps: [
      {
        configure: device(
          'params 2: rule #uname eq m2 ip=near params 1: ip=far socket=SOCKET pcmk_host_list=m3',
        ),
        calls: [],
      },
      { run: { m2: 'stonith_admin --fence m3' }, calls: ['off device@m2'] },
      { rejoin: 'm3', calls: [] },
      {
        run: { m2: 'stonith_admin --reboot m3' },
        calls: ['reboot device@m2'],
        holdfast: { calls: ['off device@m2', 'on device@m2'], difference: 'A reboot' },
      },
    ],
  },
  {
    name: 'pcmk_status_timeout ends a slow check of the target',
    leavesDamage: true,
    steps: [
      {
        configure: device('params socket=SOCKET pcmk_host_check=status slow_status=5 pcmk_status_timeout=2s'),
        calls: [],
      },
      { run: { m2: '! stonith_admin --reboot m3 --timeout 10' }, calls: ['status device@m2'], lasts: 8 },
    ],
  },
];
