import { CrmCluster, FENCING } from '@holdfast/in-memory-cluster';
import { OCF, PARTLY_DELETED_EXIT_CODE } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

const shop = (meta = '') => `${FENCING}
primitive vip ocf:holdfast:vip params ip=192.0.2.10 op monitor interval=1s
primitive web ocf:test:Dummy op monitor interval=1s
group shop vip web ${meta}
location first shop 100: n1`;

/** A cluster whose group runs on n1. It records the hosts that try to restore the address. */
class Shop extends CrmCluster {
  readonly restores: string[] = [];

  constructor(text = shop()) {
    super(text);
    this.run(2000);
    expect(this.where('web')).toEqual(['n1']);
    this.takeOperations();
    this.onRun = (host, { attributes }) => attributes.CRM_meta_restore && this.restores.push(host);
  }

  /** Deletes the address and reports that to the node, as the address watcher would. */
  deleteAddress(thenMs = 1500): void {
    this.host('n1').active.delete('vip');
    this.feed(this.host('n1'), { kind: 'processEnded', resource: 'vip' });
    this.run(thenMs);
  }
}

describe('a deleted virtual IP', () => {
  test.each(['', 'meta guarantee=availability'])(
    'is restored without a restart of its group (%s)',
    (meta) => {
      const world = new Shop(shop(meta));
      world.deleteAddress(100);
      expect(world.where('vip')).toEqual(['n1']);
      world.run(3000);
      expect(world.takeOperations().filter((line) => / (start|stop) /.test(line))).toEqual(['n1 start vip']);
      expect(world.status().failures).toEqual([]);
      expect(world.logged('address-restored')).toHaveLength(1);
    },
  );

  test('is a failure, followed by a stop, if it cannot be restored', () => {
    const world = new Shop();
    world.faults.set('n1 start vip', OCF.error);
    world.deleteAddress(4000);
    expect(world.restores).toEqual(['n1']);
    expect(world.logged('operation-failed')[0]).toContain('monitor of vip');
    expect(world.takeOperations()).toContain('n1 stop vip');
    expect(world.where('vip')).toHaveLength(1);
  });

  test.each([
    [OCF.ok, ['n1 start vip']],
    [OCF.error, ['n1 start vip', 'n1 stop web', 'n1 stop vip']],
  ])('in a set is restored, and the rest is stopped if that fails (%i)', (code, first) => {
    const world = new Shop(shop().replace('vip params ip=', 'addresses params addresses='));
    const agents: string[] = [];
    world.onRun = (_, { attributes, type }) => {
      if (!attributes.CRM_meta_restore) return;
      agents.push(type);
      world.faults.delete('n1 monitor vip');
    };
    world.faults.set('n1 monitor vip', PARTLY_DELETED_EXIT_CODE);
    if (code !== OCF.ok) world.faults.set('n1 start vip', code);
    world.run(4000);
    expect(agents).toEqual(['addresses']);
    expect(
      world
        .takeOperations()
        .filter((line) => / (start|stop) /.test(line))
        .slice(0, 3),
    ).toEqual(first);
  });

  test('is a failure if it keeps being deleted', () => {
    const world = new Shop();
    for (let count = 0; count < 5; count++) world.deleteAddress();
    expect(world.status().failures).toEqual([]);
    world.deleteAddress();
    expect(world.restores).toHaveLength(5);
    expect(JSON.stringify(world.status().failures)).toContain('deleted more than 5 times in 10 minutes');
  });

  test.each([
    ['unmanaged', shop('meta is-managed=false')],
    ['in maintenance', 'property maintenance-mode=true'],
  ])('is not restored while %s', (_, change) => {
    const world = new Shop();
    world.load(change);
    world.deleteAddress(3000);
    expect(world.restores).toEqual([]);
    expect(world.where('vip')).toEqual([]);
  });

  test.each([
    ['freeze', ['n1']],
    ['stop', []],
  ])('is restored without quorum only by a node that keeps it: no-quorum-policy=%s', (policy, nodes) => {
    const world = new Shop(`${shop()}\nproperty no-quorum-policy=${policy}`);
    world.fenceWorks = false;
    world.isolate('n1');
    world.run(15_000);
    expect(world.where('vip')).toEqual(nodes);
    world.deleteAddress();
    expect([world.restores, world.where('vip')]).toEqual([nodes, nodes]);
  });

  test('is not restored by a probe', () => {
    const world = new Shop();
    world.kill('n1', false);
    world.host('n1').active.delete('vip');
    world.boot('n1');
    world.run(6000);
    expect(world.restores).toEqual([]);
  });

  test('is not restored once a stop has arrived, even if the monitor then finds it missing', () => {
    const world = new Shop();
    world.slow.set('n1 monitor vip', 3000);
    world.deleteAddress(10);
    world.load(shop('meta target-role=Stopped'), 8000);
    expect(world.restores).toEqual([]);
    expect(world.where('vip')).toEqual([]);
  });

  test('is stopped only after a restore in progress has ended', () => {
    const world = new Shop();
    world.slow.set('n1 start vip', 3000);
    world.deleteAddress(100);
    expect(world.restores).toEqual(['n1']);
    world.onActive = () => expect(world.where('vip').length).toBeLessThan(2);
    world.load('location first shop -inf: n1', 8000);
    expect(world.where('vip')).toHaveLength(1);
    expect(world.where('vip')).not.toContain('n1');
  });
});
