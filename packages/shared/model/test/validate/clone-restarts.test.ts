import { readConfiguration } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { validateConfiguration } from '../../src/index.ts';

const BESIDE = 'colocation beside inf: webs dbs';

const warnings = (meta: string, constraints: string) =>
  validateConfiguration(
    readConfiguration(`primitive db ocf:test:db\nclone dbs db meta promotable=true
primitive web ocf:test:web\nclone webs web ${meta}\n${constraints}`),
  )
    .warnings.filter(({ id }) => id === 'it')
    .map(({ problem }) => problem);

test.each(['Mandatory', 'inf'])('an order of kind %s between colocated clones is pointed out', (kind) => {
  expect(warnings('', `${BESIDE}\norder it ${kind}: dbs webs`)).toEqual([
    'it: a start of dbs on one node restarts webs on all nodes: set interleave=true on webs',
  ]);
});

test.each([
  ['meta interleave=true', `${BESIDE}\norder it Mandatory: dbs webs`],
  ['meta interleave=false', `${BESIDE}\norder it Mandatory: dbs webs`],
  ['', `${BESIDE}\norder it Optional: dbs webs`],
  ['', `${BESIDE}\norder it 0: dbs webs`],
  ['', `${BESIDE}\norder it Mandatory: dbs:promote webs:start`],
  ['', 'order it Mandatory: dbs webs'],
])('nothing is pointed out with %j and %j', (meta, constraints) => {
  expect(warnings(meta, constraints)).toEqual([]);
});
