import { diffConfigurations, runtimeRecords, withoutRecords } from '@holdfast/model';
import { expect, test } from 'vitest';
import {
  ConfigurationDraft,
  preserveRuntimeRecords,
  printConfiguration,
  readConfiguration,
} from '../../src/index.ts';

const state = (revision: number, interval: string): string => `
node n1 attributes rack=1 pgsql-data-status=state${revision}
property replication-of-pg: replication-of-pg="revision=${revision}"
property cib-bootstrap-options: cluster-recheck-interval=${interval} db_REPL_INFO=n${revision}
property holdfast-drills: drill-running=run${revision} drill-calendar-a="{\\"when\\":\\"daily\\",\\"handledMs\\":${revision}}"
`;

function load(present: string, file: string): ConfigurationDraft {
  const draft = new ConfigurationDraft(readConfiguration(present));
  preserveRuntimeRecords(draft, () => draft.resetTo(readConfiguration(file)));
  return draft;
}

test('loading a backup with stale runtime records changes only the configuration', () => {
  const draft = load(state(7, '7min'), state(3, '3min'));
  expect(diffConfigurations(readConfiguration(state(7, '3min')), draft.configuration()).operations).toEqual(
    [],
  );
  expect(draft.notes).toContain('replication-of-pg is a runtime record and is not loaded');
});

test('loading a file without runtime records deletes none', () => {
  const after = load(state(7, '7min'), 'primitive a Dummy').configuration();
  expect(runtimeRecords(after)).toEqual(runtimeRecords(readConfiguration(state(7, '7min'))));
  expect(printConfiguration(after)).not.toMatch(/rack|recheck|calendar/);
});

test('a cluster without runtime records loads only those of third-party agents from a file', () => {
  const names = runtimeRecords(load('', state(3, '3min')).configuration()).keys();
  expect([...names]).toEqual(['db_REPL_INFO', 'pgsql-data-status of n1']);
});

test('configurations that differ only in runtime records compare as equal', () => {
  const comparable = (revision: number) => withoutRecords(readConfiguration(state(revision, '7min')));
  expect(diffConfigurations(comparable(3), comparable(7)).operations).toEqual([]);
});

test("loading a file keeps the constraint of DRBD's fence handler, unless it deletes the resource", () => {
  const drbd = 'primitive disk ocf:linbit:drbd\nclone disks disk meta promotable=true\n';
  const fencedOn = (node: string) =>
    `${drbd}location drbd-fence-by-handler-r0-disks disks rule role=Promoted -inf: #uname ne ${node}`;
  const { constraints } = readConfiguration(fencedOn('n1'));
  expect(constraints).toHaveLength(1);
  for (const file of [drbd, fencedOn('n2')])
    expect(load(fencedOn('n1'), file).configuration().constraints).toEqual(constraints);
  expect(load(fencedOn('n1'), 'primitive a Dummy').configuration().constraints).toEqual([]);
});
