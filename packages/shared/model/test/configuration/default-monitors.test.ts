import { readConfiguration } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { primitivesOf, withDefaultMonitors } from '../../src/index.ts';

const ADVICE = {
  'ocf:test:db': {
    running: { intervalMs: 10_000, timeoutMs: 20_000 },
    promoted: { intervalMs: 10_000, timeoutMs: 30_000 },
  },
};
const DB = 'primitive db ocf:test:db';
const PROMOTABLE = 'clone dbs db meta promotable=true';

test.each([
  [DB, ['10000ms 20000ms']],
  [`${DB} op monitor interval=0 timeout=5s`, ['10000ms 20000ms']],
  [`${DB} op monitor interval=10s role=Stopped`, ['11000ms 20000ms']],
  [`${DB}\ngroup shop db\nclone shops shop`, ['10000ms 20000ms']],
  [`${DB}\nop_defaults timeout=2min`, ['10000ms']],
  [`${DB}\n${PROMOTABLE}`, ['10000ms 20000ms', '11000ms 30000ms Promoted']],
  [`${DB} op monitor interval=10s\n${PROMOTABLE}`, ['11000ms 30000ms Promoted']],
  [`${DB} op monitor interval=5s role=Master\n${PROMOTABLE}`, ['10000ms 20000ms']],
  ['rsc_template base ocf:test:db\nprimitive db @base', ['10000ms 20000ms']],
  ['rsc_template base ocf:test:db op monitor interval=5s\nprimitive db @base', []],
  [`${DB} op monitor interval=5s`, []],
  [`${DB} op monitor interval=5s enabled=false\n${PROMOTABLE}`, []],
  [`${DB} op monitor enabled=false`, []],
  [`${DB} op monitor interval=0 enabled=false`, []],
  ['primitive db ocf:test:other', []],
  [
    `primitive a ocf:test:other operations $id=ops op start timeout=9s\n${DB} operations $id-ref=ops`,
    ['10000ms 20000ms'],
  ],
  [`primitive a ocf:test:other operations $id=ops op monitor interval=9s\n${DB} operations $id-ref=ops`, []],
])('%j gets the monitors %j', (text, expected) => {
  const { resources } = withDefaultMonitors(readConfiguration(text), ADVICE);
  const added = resources
    .flatMap(primitivesOf)
    .flatMap(({ operations }) => operations.filter(({ id }) => id?.startsWith('holdfast-')));
  expect(added.map(({ attributes }) => Object.values(attributes).join(' '))).toEqual(expected);
});
