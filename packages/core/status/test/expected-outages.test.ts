import { assess } from '@holdfast/health';
import { CrmCluster, FENCING, service } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';

const STACK = `${FENCING}\n${service('db')}\n${service('app')}\n${service('ip')}\ngroup site app ip\norder db-first Mandatory: db site`;

test('what depends on a disabled resource is down, but not critical', () => {
  const cluster = new CrmCluster(STACK);
  cluster.load(`${service('db')} meta target-role=Stopped`);
  expect(['app', 'ip'].map((id) => cluster.resource(id)?.awaitsResource)).toEqual(['db', 'db']);
  const status = cluster.leader()?.node?.status();
  expect(status && assess(status)).toMatchObject({ isWell: false, level: 'warning' });
});

test('a resource is new only until it has served', () => {
  const cluster = new CrmCluster(STACK);
  const ban = (id: string) => `location nowhere-${id} ${id} rule -inf: defined #uname`;
  cluster.load(`${service('mail')}\n${ban('mail')}\n${ban('db')}`);
  expect(['mail', 'db'].map((id) => cluster.resource(id)?.isNew)).toEqual([true, undefined]);
});
