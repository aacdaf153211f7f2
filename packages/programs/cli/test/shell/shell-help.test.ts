import { STATEMENT_KEYWORDS } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { shellHelp } from '../../src/help/shell-help.ts';
import { EVENT_COMMANDS } from '../../src/shell/cibstatus-level.ts';
import { CONFIGURE_COMMANDS } from '../../src/shell/configure-level.ts';
import { SHADOW_COMMANDS } from '../../src/shell/shadow-cib-level.ts';

const help = (line: string) => shellHelp(line.split(' '), (id) => id);

test.each([
  ['configure', [...STATEMENT_KEYWORDS, ...CONFIGURE_COMMANDS.filter((name) => name !== 'assist')]],
  ['cib', SHADOW_COMMANDS],
  ['cibstatus', EVENT_COMMANDS],
])('everything at the %s level has its syntax and an example', (level, names) => {
  for (const name of names)
    expect(help(`${level} ${name}`), name).toEqual({ text: expect.stringMatching(/USAGE.*EXAMPLE/s) });
});

test('a level lists its own commands, and a topic is found from any level and by any name', () => {
  expect(help('ra')).toEqual({ text: expect.stringMatching(/classes.*info/s) });
  expect(help('ra primitive')).toEqual(help('configure prim'));
  expect(help('resource migrate')).toEqual({ text: expect.stringContaining('move RESOURCE') });
  expect([help('resource stop'), help('constructor')]).toEqual([{ id: 'resource:stop' }, undefined]);
});
