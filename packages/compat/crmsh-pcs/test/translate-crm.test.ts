import { describe, expect, test } from 'vitest';
import { statementText } from '../../../libraries/admin/src/configuration/statement-text.ts';
import { takeFlags } from '../../../libraries/admin/src/configuration/take-flags.ts';
import { scriptLines } from '../../../programs/cli/src/shell/script-lines.ts';
import { asLine, readCrmOptions, translateCrm } from '../src/crm/translate-crm.ts';

describe('crmsh command lines', () => {
  test.each([
    ['status', 'tool', 'crm_mon -1 -r'],
    ['status bynode inactive --socket /s', 'tool', '--socket /s crm_mon -1 -n -r'],
    ['configure help primitive', 'help', 'crm configure primitive'],
    ['resource help migrate', 'help', 'crm resource migrate'],
    ['help ra', 'help', 'crm ra'],
    ['configure show', 'configure:show', ''],
    ['configure primitive web Dummy', 'configure', 'primitive web Dummy'],
    ['cf sh', undefined, ''],
    ['conf show web', 'configure:show', 'web'],
    ['-F resource migrate web n2', 'resource:move', 'web n2 --yes'],
    ['-F configure property batch-limit=3', 'configure', 'property batch-limit=3 --force --yes'],
    ['-F configure show', 'configure:show', ''],
    ['-w -D plain resource unmigrate web', 'resource:clear', 'web'],
    ['resource st', undefined, ''],
    ['cfg shw web', 'configure:show', 'web'],
    ['rsc mv web n2', 'resource:move', 'web n2'],
    ['resource unmange web', 'resource:unmanage', 'web'],
    ['configure grp web', 'configure', 'grp web'],
    ['configure primitve web Dummy', 'configure', 'primitive web Dummy'],
    ['resource xyz web', undefined, ''],
    ['resource maint web on', 'resource:maintenance', 'web on'],
    ['node standby n1', 'node:standby', 'n1'],
    ['node delete n3', 'cluster:remove', 'n3'],
    ['configure load push cib.xml', 'configure:load', 'push cib.xml'],
    ['configure load xml update cib.xml', 'configure:load', 'update cib.xml'],
    ['verify', 'verify', ''],
    ['history', 'history', ''],
    ['history resource web db', 'history', '--all --resource web db'],
    ['history transition 3.12', 'history:show', '3.12'],
    ['history diff 3.12 live', 'history:diff', '3.12 live'],
    ['history exclude x', undefined, ''],
    ['report -f 12:00 night', 'report', '-f 12:00 night'],
    ['-f setup.crm', 'configure:load', 'update setup.crm'],
    ['-F -f setup.crm', 'configure:load', 'update setup.crm'],
    ['ra list ocf heartbeat', 'agent:list', 'names:ocf:heartbeat'],
    ['ra classes', 'agent:list', 'classes'],
    ['ra providers Dummy', 'agent:list', 'providers:Dummy'],
    ['ra info ocf:heartbeat:Dummy', 'agent:show', 'ocf:heartbeat:Dummy'],
    ['ra info Dummy ocf pacemaker', 'agent:show', 'ocf:pacemaker:Dummy'],
    ['r list', 'tool', 'crm_resource --list'],
    ['resource move web n2 PT5M force', 'resource:move', 'web n2 --for PT5M --force --yes'],
    ['resource status web', 'tool', 'crm_resource --locate --resource web'],
    ['resource constraints web --file x', 'tool', '--file x crm_resource --constraints --resource web'],
    ['resource list --socket /s', 'tool', '--socket /s crm_resource --list'],
    ['resource status --json', 'resource:list', '--json'],
    ['resource restart web --wait 5', 'resource:restart', 'web --wait 5'],
    ['status --json', 'status', '--all --json'],
    ['configure upgrade', 'shell', 'configure upgrade'],
    ['cluster status --socket /s', 'status', '--all --socket /s'],
    ['configure ptest scores --socket /s', 'simulate', '--scores --socket /s'],
    ['resource scores', 'simulate', '--quiet'],
    ['node standby n1 reboot', 'node:standby', 'n1 --until-reboot'],
    ['cluster health', 'cluster:check', ''],
    ['cluster wait_for_startup', 'status', '--wait quorum'],
    ['cib new sandbox', 'configure:copy', 'new sandbox'],
    ['configure cib list', 'configure:copy', 'list'],
    ['configure ra info ocf:heartbeat:Dummy', 'agent:show', 'ocf:heartbeat:Dummy'],
    ['-c sandbox configure show', 'configure:show', ''],
    ['cluster diff', undefined, ''],
  ])('crm %s', (line, id, args) => {
    const translate = () => translateCrm(line.split(' '));
    if (id === undefined) expect(translate).toThrow(/is not supported|is ambiguous/);
    else expect(translate()).toEqual({ id, argv: args === '' ? [] : args.split(' ') });
  });
});

test.each([
  ['-w configure property a=1', true],
  ['-F --wait resource stop web', true],
  ['resource restart web --wait 5', false],
])('crm %s waits for the cluster: %s', (line, waits) => {
  expect(readCrmOptions(line.split(' ')).has('wait')).toBe(waits);
});

describe('command-line arguments', () => {
  test('quotes that the shell removed are restored', () => {
    expect(statementText(['primitive', 'p', 'Dummy', 'params', 'state=/tmp/x y', 'q=a"b'])).toBe(
      'primitive p Dummy params state="/tmp/x y" q="a\\"b"',
    );
  });

  test('a single argument with spaces is used verbatim as the statement', () => {
    expect(statementText(['primitive a Dummy\nprimitive b Dummy'])).toBe(
      'primitive a Dummy\nprimitive b Dummy',
    );
  });

  test('the score -inf: is not mistaken for a flag', () => {
    expect(takeFlags(['location', 'l', 'web', '-inf:', 'n1', '--dry-run', '--socket', '/s'])).toEqual({
      flags: ['--dry-run', '--socket', '/s'],
      words: ['location', 'l', 'web', '-inf:', 'n1'],
    });
  });
});

test('arguments are quoted so that the shell parses them back', () => {
  expect(asLine(['a', 'b c', 'd"e', 'f\\g', `h"i'j`])).toBe(`a "b c" 'd"e' 'f\\g' "h\\"i'j"`);
});

test('a whole command may be passed as one argument', () => {
  expect(translateCrm(['resource stop "web 1"'])).toEqual({ id: 'resource:stop', argv: ['web 1'] });
  expect(translateCrm(['configure delete web'])).toEqual({ id: 'configure:delete', argv: ['web'] });
});

test('options before a command may use the --name=value form', () => {
  expect(readCrmOptions(['-F', '--cib=try', 'configure', 'show']).get('cib')).toBe('try');
  expect(translateCrm(['--display=plain', '--cib=try', 'node', 'ready', 'n1'])).toMatchObject({
    id: 'node:ready',
  });
  expect(readCrmOptions(['--file=x.crm']).get('file')).toBe('x.crm');
});

test('a script that does more than configure is run by the crm shell', () => {
  expect(scriptLines('configure\nprimitive a Dummy\ncommit\n')).toBeUndefined();
  expect(scriptLines('node n1\nprimitive a\n')).toBeUndefined();
  expect(scriptLines('configure\nprimitive a Dummy\n\nup\nresource stop a\n')).toEqual([
    'configure',
    'primitive a Dummy',
    'up',
    'resource stop a',
    'quit',
  ]);
});

test('on a terminal, status includes reasons unless specific sections are requested', () => {
  const { isTTY } = process.stdout;
  try {
    process.stdout.isTTY = true;
    expect(translateCrm(['status'])).toEqual({ id: 'status', argv: ['--all'] });
    expect(translateCrm(['status', 'bynode']).id).toBe('tool');
  } finally {
    process.stdout.isTTY = isTTY;
  }
});
