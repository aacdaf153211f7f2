import { readConfiguration } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { validateConfiguration } from '../../src/index.ts';

const RESOURCES = `${['db', 'app', 'disk'].map((id) => `primitive ${id} ocf:test:${id}`).join('\n')}
clone dbs db meta promotable=true`;

const warnings = (constraints: string) =>
  validateConfiguration(readConfiguration(`${RESOURCES}\n${constraints}`))
    .warnings.filter(({ id }) => id === 'it')
    .map(({ problem }) => problem);

test('a colocation with a promotable clone that names no role is pointed out', () => {
  expect(warnings('colocation it inf: app dbs')).toEqual([
    'it: app can draw the primary of dbs to its node: write dbs:Promoted, or set influence=false',
  ]);
});

test.each([
  'colocation it inf: app dbs:Promoted',
  'colocation it inf: app dbs influence=false',
  'colocation it -inf: app dbs',
  'clone apps app\ncolocation it inf: apps dbs',
  'clone disks disk\ncolocation it inf: app disks',
])('nothing is pointed out in %j', (constraints) => {
  expect(warnings(constraints)).toEqual([]);
});
