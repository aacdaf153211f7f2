import { ConfigurationDraft, parseStatements } from '@holdfast/formats';
import { CrmCluster, FENCING } from '@holdfast/in-memory-cluster';
import { changeToJson, diffConfigurations } from '@holdfast/model';
import { describe, expect, test } from 'vitest';

/** The successor has nothing in common with the resource that it replaces. */
const OLD = 'primitive old ocf:test:apache params config=/etc/apache op monitor interval=1s';
const NEW = 'primitive new ocf:test:service params command=/usr/sbin/httpd';

const start = (more = '') => new CrmCluster(`${FENCING}\n${OLD}\nlocation place old 100: n3\n${more}`);
const add = (text: string) => (draft: ConfigurationDraft) => draft.update(parseStatements(text));
const remove = (draft: ConfigurationDraft) => draft.delete(['old']);
const replaceBy = (text: string) => (draft: ConfigurationDraft) => {
  remove(draft);
  add(text)(draft);
};

describe('while the node of a deleted resource is present', () => {
  test.each(['one change', 'two changes'])('a new resource starts after its stop: %s', (how) => {
    const cluster = start();
    cluster.slow.set('n3 stop old', 3000);
    if (how === 'two changes') cluster.edit(remove, 300);
    cluster.edit(how === 'two changes' ? add(NEW) : replaceBy(NEW), 0);
    expect(cluster.run(10_000, () => cluster.where('new').length > 0)).toBe(true);
    expect(cluster.where('old')).toEqual([]);
  });

  test('the recovery of another resource does not wait for its stop', () => {
    const cluster = start('primitive web ocf:test:web op monitor interval=1s\nlocation here web 100: n2');
    cluster.slow.set('n3 stop old', 15_000);
    cluster.edit(remove, 300);
    cluster.kill('n2', true);
    cluster.run(8000);
    expect([cluster.where('web').length, cluster.where('old')]).toEqual([1, ['n3']]);
  });
});

describe.each(['has left in maintenance', 'is lost'])('while the node of a deleted resource %s', (how) => {
  function withAbsentOwner(more = ''): CrmCluster {
    const cluster = start(more);
    if (how === 'is lost') {
      cluster.fenceWorks = false;
      cluster.isolate('n3');
      cluster.run(5000);
    } else {
      cluster.maintenance(true);
      cluster.stopDaemon('n3');
      cluster.maintenance(false);
    }
    return cluster;
  }

  function responseTo(cluster: CrmCluster, edit: (draft: ConfigurationDraft) => void) {
    const before = cluster.draft.configuration();
    const draft = new ConfigurationDraft(before);
    edit(draft);
    const change = changeToJson(diffConfigurations(before, draft.configuration()));
    const id = cluster.request('n1', { kind: 'change', change, origin: 'test' });
    cluster.run(3000);
    return cluster.answers.get(id);
  }
  const REFUSED = { ok: false, error: { code: 'CONFIG_NEEDS_NODE' } };

  test('a new resource is refused, in the same change or later, until the node is fenced', () => {
    const cluster = withAbsentOwner();
    expect(responseTo(cluster, replaceBy(NEW))).toMatchObject(REFUSED);
    cluster.edit(remove);
    expect(responseTo(cluster, add(NEW))).toMatchObject(REFUSED);
    cluster.kill('n3', true);
    cluster.run(2000);
    cluster.submit({ kind: 'confirmFenced', node: 'n3', operator: 'test', reason: 'it is off' });
    cluster.load(NEW, 3000);
    expect(cluster.where('new')).toHaveLength(1);
  });

  test('a new resource can be added as stopped, but not enabled', () => {
    const cluster = withAbsentOwner();
    cluster.edit(replaceBy(`${NEW} meta target-role=Stopped`));
    expect(responseTo(cluster, add(NEW))).toMatchObject(REFUSED);
  });

  test('a resource that the node has probed can be enabled, and a fence device can be added', () => {
    const cluster = withAbsentOwner(`${NEW} meta target-role=Stopped`);
    cluster.edit(
      replaceBy(`${NEW}\nprimitive pdu stonith:fence_test meta provides=power params ipport=2`),
      5000,
    );
    expect(cluster.where('new')).toHaveLength(1);
  });

  test.each(['old', 'renamed'])('the same service is accepted as %s, and waits', (id) => {
    const cluster = withAbsentOwner();
    cluster.edit(remove);
    cluster.load(OLD.replace('old', id), 5000);
    expect(cluster.where(id).filter((node) => node !== 'n3')).toEqual([]);
  });
});
