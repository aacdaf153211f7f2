import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ManagedSection } from '../../ocf/postgres/managed-section.ts';

const BEGIN = '# BEGIN holdfast pg: the cluster overwrites this section\n';
const END = '# END holdfast pg\n';
let directory: string;
let path: string;

const section = (place: 'first' | 'last', resource = 'pg') =>
  new ManagedSection(path, { resource, place, owner: userInfo() });
const read = (file = path) => readFileSync(file, 'utf8');

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-section-'));
  path = join(directory, 'file');
});

afterEach(() => rmSync(directory, { recursive: true }));

test('a new file is private, and an existing one keeps its mode', () => {
  section('first').write(['a']);
  expect(statSync(path).mode & 0o777).toBe(0o600);
  chmodSync(path, 0o640);
  section('first').write(['b']);
  expect(statSync(path).mode & 0o777).toBe(0o640);
  expect(read()).toBe(`${BEGIN}b\n${END}`);
});

test.each([
  ['first', `${BEGIN}a\n${END}before\n\nafter\n`],
  ['last', `before\n\nafter\n${BEGIN}a\n${END}`],
] as const)('a section returns to the %s place, and keeps the other lines', (place, expected) => {
  writeFileSync(path, `before\n\n${BEGIN}a\n${END}after`);
  expect(section(place).lines).toEqual(['a']);
  expect(section(place).has(['a'])).toBe(false);
  section(place).write(['a']);
  expect(read()).toBe(expected);
  expect(section(place).has(['a'])).toBe(true);
});

test('the sections of two resources do not displace each other', () => {
  const both = [section('first'), section('first', 'pg2')];
  for (const each of both) each.write(['a']);
  expect(both.map((each) => each.has(['a']))).toEqual([true, true]);
});

test('a trial leaves the file as it is', () => {
  writeFileSync(path, 'own\n');
  section('last').write(['a'], `${path}.trial`);
  expect([read(), read(`${path}.trial`)]).toEqual(['own\n', `own\n${BEGIN}a\n${END}`]);
});

test.each([BEGIN, END, END + BEGIN])('the damaged section %j is not overwritten', (text) => {
  writeFileSync(path, `${text}own\n`);
  expect(() => section('first').write(['a'])).toThrow('lacks one end');
  expect(read()).toBe(`${text}own\n`);
});

test('a symbolic link is refused', () => {
  writeFileSync(`${path}.target`, 'own\n');
  symlinkSync(`${path}.target`, path);
  expect(() => section('first').write(['a'])).toThrow('is a symbolic link');
});

test('a dissolved section leaves the chosen lines in its place', () => {
  writeFileSync(path, `before\n${BEGIN}a\nb\n${END}after\n`);
  for (const _ of [1, 2]) section('first').dissolve((line) => line === 'b');
  expect(read()).toBe('before\nb\nafter\n');
});
