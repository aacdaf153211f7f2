// @module-tag system

import { compare, DEVICE, EPOCH_MS, ObservedCluster, PAIR, web } from './observed-cluster.ts';

const PLAIN = (id: string) => `primitive ${id} ocf:test:Dummy`;
const PROMOTE = 'location prefer copies rule $role=Promoted 10: defined #uname';
const withWeb = (meta: string, more = '') => new ObservedCluster(`${web(meta)}\n${more}`, PAIR);
const clone = (meta: string, more = '', prepare?: (cluster: ObservedCluster) => void) =>
  new ObservedCluster(`${PLAIN('db')}\nclone copies db ${meta}\n${more}`, undefined, prepare);
const promotions = (fixed: string) => (meta: string) =>
  clone(`${fixed} ${meta}`, PROMOTE).callsOf('promote').length;
const SHARED = 'meta promotable=true globally-unique=true clone-node-max=2 clone-max=6 promoted-max=6';

/** Returns where `web` runs some time after its preferred node has come back from standby. */
function afterReturn(meta: string): string {
  const cluster = withWeb(meta).with('node n1 attributes standby=on');
  return cluster.with('node n1 attributes standby=off').placeOf('web');
}

compare(
  (setting) => `meta ${setting}`,
  [
    [
      'meta target-role takes effect',
      'target-role=Stopped',
      (meta) => withWeb(meta).placeOf('web'),
      ['n1', ''],
    ],
    [
      'meta is-managed takes effect: a failed resource stays down',
      'is-managed=false',
      (meta) => withWeb('').with(web(meta)).crash('n1', 'web').placeOf('web'),
      ['n1', ''],
    ],
    [
      'meta maintenance takes effect: monitors pause',
      'maintenance=true',
      (meta) => {
        const cluster = withWeb('').with(web(meta));
        cluster.calls.length = 0;
        return cluster.run(3000, () => cluster.calls.length > 0);
      },
      [true, false],
    ],
    [
      'meta maintenance-until takes effect: the maintenance ends',
      `maintenance-until="${new Date(EPOCH_MS + 30_000).toISOString()}"`,
      (meta) => withWeb(`meta maintenance=true ${meta.replace('meta ', '')}`).placeOf('web', 40_000),
      ['', 'n1'],
    ],
    ['meta resource-stickiness takes effect', 'resource-stickiness=200', afterReturn, ['n1', 'n2']],
    ['meta move-back-after takes effect', 'move-back-after=10min', afterReturn, ['n1', 'n2']],
    [
      'meta priority takes effect: it decides who gets the capacity',
      'priority=10',
      (meta) => {
        const nodes = 'property placement-strategy=utilization\nnode n1 utilization cpu=1';
        return withWeb(
          'utilization cpu=1',
          `${nodes}\n${web(`${meta} utilization cpu=1`, 'worker')}`,
        ).placeOf('worker');
      },
      ['', 'n1'],
    ],
    [
      'meta critical takes effect: a failed dependent does not move its primary',
      'critical=false',
      (meta) => {
        const more = `${web('', 'db')}\ncolocation together inf: web db`;
        return withWeb(`meta migration-threshold=1 ${meta.replace('meta ', '')}`, more)
          .crash('n1', 'web')
          .placeOf('db');
      },
      ['n2', 'n1'],
    ],
    [
      'meta migration-threshold takes effect',
      'migration-threshold=1',
      (meta) => withWeb(meta).crash('n1', 'web').placeOf('web'),
      ['n1', 'n2'],
    ],
    [
      'meta failure-timeout takes effect',
      'failure-timeout=10s',
      (meta) => withWeb(meta, 'rsc_defaults migration-threshold=1').crash('n1', 'web').placeOf('web', 20_000),
      ['n2', 'n1'],
    ],
    [
      'meta start-retry-interval takes effect',
      'start-retry-interval=5s',
      (meta) => {
        const cluster = new ObservedCluster(web(meta), PAIR, ({ faults }) =>
          faults.set('n1 start web', 1).set('n2 start web', 1),
        );
        cluster.faults.clear();
        return cluster.placeOf('web', 20_000) !== '';
      },
      [false, true],
    ],
    [
      'meta monitor-retries takes effect: a slow monitor causes no restart',
      'monitor-retries=1',
      (meta) => {
        const cluster = withWeb(meta);
        cluster.late.add('n1 monitor web');
        cluster.run(5000);
        return cluster.callsOf('stop').length;
      },
      [1, 0],
    ],
    [
      'meta multiple-active takes effect',
      'multiple-active=stop_only',
      (meta) =>
        new ObservedCluster(web(meta), PAIR, ({ hosts }) => {
          for (const { active } of hosts.values()) active.add('web');
        }).callsOf('start').length,
      [1, 0],
    ],
    [
      'meta allow-migrate takes effect',
      'allow-migrate=true',
      (meta) => withWeb(meta).with('node n1 attributes standby=on').callsOf('migrate_to').length,
      [0, 1],
    ],
    [
      'meta allow-unhealthy-nodes takes effect',
      'allow-unhealthy-nodes=true',
      (meta) =>
        withWeb(
          meta,
          'property node-health-strategy=migrate-on-red\nnode n1 attributes #health-disk=red',
        ).placeOf('web'),
      ['n2', 'n1'],
    ],
    [
      'meta provides takes effect: nodes are unfenced',
      'provides=unfencing',
      (meta) => withWeb('', `${DEVICE} ${meta}`).fenceCalls.filter(({ action }) => action === 'on').length,
      [0, 2],
    ],
    [
      'meta requires takes effect: fabric fencing releases the resource',
      'requires=unfencing',
      (meta) => {
        const device =
          'primitive disk stonith:fence_scsi params pcmk_host_list="n1 n2 n3" meta provides=unfencing';
        const cluster = new ObservedCluster(`${device}\n${web(meta)}`);
        cluster.kill('n1', true);
        return cluster.run(5000, () => cluster.where('web').length > 0);
      },
      [false, true],
    ],
    [
      'meta collocated takes effect: the members of a group part',
      'collocated=false',
      (meta) =>
        withWeb('', `${PLAIN('db')}\ngroup both web db ${meta}\nlocation away db -inf: n1`).placeOf('web'),
      ['n2', 'n1'],
    ],
    ['meta clone-max takes effect', 'clone-max=2', (meta) => clone(meta).where('db').length, [3, 2]],
    [
      'meta clone-node-max takes effect',
      'clone-node-max=2',
      (meta) => clone(`meta globally-unique=true clone-max=6 ${meta}`).callsOf('start').length,
      [3, 6],
    ],
    [
      'meta globally-unique takes effect: agents can tell the instances apart',
      'globally-unique=true',
      (meta) => clone(meta).callsOf('start')[0]?.attributes.CRM_meta_globally_unique,
      ['false', 'true'],
    ],
    [
      'meta clone-min takes effect: a dependent waits for enough instances',
      'clone-min=3',
      (meta) =>
        clone(meta, `${web()}\norder first Mandatory: copies web\nlocation away copies -inf: n3`).placeOf(
          'web',
        ),
      ['n1', ''],
    ],
    ['meta notify takes effect', 'notify=true', (meta) => clone(meta).callsOf('notify').length, [0, 3]],
    [
      'meta ordered takes effect: instances start one by one',
      'ordered=true',
      (meta) => clone(meta, '', (cluster) => cluster.slowDown('start', ['db'], 600)).atOnce('start'),
      [3, 1],
    ],
    [
      'meta interleave takes effect: an instance needs the other clone on its own node',
      'interleave=true',
      (meta) => {
        const more = `${PLAIN('app')}\nclone apps app ${meta}\norder first Mandatory: copies apps`;
        return clone('', `${more}\nlocation away copies -inf: n3`).placeOf('app');
      },
      ['n1 n2 n3', 'n1 n2'],
    ],
    ['meta promotable takes effect', 'promotable=true', promotions(''), [0, 1]],
    ['meta promoted-max takes effect', 'promoted-max=2', promotions('meta promotable=true'), [1, 2]],
    ['meta master-max takes effect', 'master-max=2', promotions('meta promotable=true'), [1, 2]],
    ['meta promoted-node-max takes effect', 'promoted-node-max=2', promotions(SHARED), [3, 6]],
    ['meta master-node-max takes effect', 'master-node-max=2', promotions(SHARED), [3, 6]],
  ],
);
