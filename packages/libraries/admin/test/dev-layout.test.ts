import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { layOutNodes, writeNodeConfiguration } from '../src/dev-cluster/dev-layout.ts';

function newMember() {
  const directory = mkdtempSync(join(tmpdir(), 'dev-layout-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const member = layOutNodes({ directory, nodes: 1, subnet: 1 })[0]!;
  writeNodeConfiguration(member, {});
  return member;
}

test('a restart keeps the settings that the user has added', () => {
  const member = newMember();
  writeFileSync(member.configFile, JSON.stringify({ name: 'other', logLevel: 'debug' }));
  writeNodeConfiguration(member, {});
  expect(JSON.parse(readFileSync(member.configFile, 'utf8'))).toMatchObject({
    name: 'n1',
    logLevel: 'debug',
  });
});

test('a settings file with a syntax error is reported, and not overwritten', () => {
  const member = newMember();
  writeFileSync(member.configFile, '{ "logLevel": ');
  expect(() => writeNodeConfiguration(member, {})).toThrow('is not valid JSON');
  expect(readFileSync(member.configFile, 'utf8')).toBe('{ "logLevel": ');
});
