import { expect, it } from 'vitest';
import { actionArguments } from '../../src/actions/operator-action.ts';
import { availableActions, partsOf } from '../../src/page/available-actions.ts';
import { knowledgeOf } from '../../src/page/database-knowledge.ts';
import type { DatabaseReading } from '../../src/view/database-details.ts';
import { viewCluster } from '../../src/view/view-cluster.ts';
import { sampleStatus } from '../sample-status.ts';

const PG = {
  id: 'pg',
  summary: { text: '', isBad: false },
  instances: [],
  findings: [],
  hasProcedures: true,
};

/** Returns the restarts and switchovers that the panel of a promotable clone offers. */
function offered(
  reading: DatabaseReading | string | undefined,
  { agent = 'ocf:holdfast:postgres', problem = '' } = {},
) {
  const resources = sampleStatus().resources.map((each) => ({
    ...each,
    id: 'pg',
    parents: ['pgs'],
    agent,
    role: 'Promoted' as const,
  }));
  const view = viewCluster(sampleStatus({ resources }));
  const last = typeof reading === 'object' && { last: { value: reading, atMs: 0 } };
  const failure = typeof reading === 'string' ? reading : problem;
  return availableActions(
    { about: 'resource', name: 'pgs' },
    view,
    knowledgeOf(partsOf('pgs', view), { ...last, ...(failure && { problem: failure }) }),
  )
    .map((action) => actionArguments(action).join(' '))
    .filter((line) => /restart|switchover/.test(line));
}

it('offers the rolling restart and the switchover of a database, and no restart of all servers', () => {
  expect(offered({ databases: [PG] })).toEqual(['db restart pg', 'db switchover pg']);
});

it.each<[string, DatabaseReading | string | undefined]>([
  ['has not been read yet', undefined],
  ['cannot be read', 'The node does not respond.'],
  ['may not be read', { databases: null }],
  ['no leader confirms', { databases: [PG], staleness: 'no leader' }],
  ['has no replication record', { databases: [{ ...PG, hasProcedures: false }] }],
])('offers no restart of a database that %s', (_, reading) => {
  expect(offered(reading)).toEqual([]);
});

it('keeps the buttons in place during a slow read', () => {
  expect(offered({ databases: [PG] }, { problem: 'slow' })).toEqual(['db restart pg', 'db switchover pg']);
});

it('keeps the ordinary restart of a promotable resource that is no database', () => {
  const agent = 'ocf:linbit:drbd';
  expect(offered({ databases: [{ ...PG, id: 'other' }] }, { agent })).toEqual(['resource restart pgs']);
  expect(offered({ databases: null }, { agent })).toEqual(['resource restart pgs']);
});
