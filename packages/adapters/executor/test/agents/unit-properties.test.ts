import { expect, test } from 'vitest';
import { readUnits } from '../../src/index.ts';
import { commandsOf, neededFiles } from '../../src/systemd/unit-needs.ts';

/** Answers as systemctl does, which prints the arguments of a command unescaped. */
function systemctl(scripts: Readonly<Record<string, string>>) {
  return async ([, properties = '', , , ...names]: readonly string[]) => {
    const wanted = properties.replace('--property=', '').split(',');
    const shown = names.map((name) => {
      const ExecStart = `{ path=/bin/sh ; argv[]=/bin/sh -c ${scripts[name]} ; ignore_errors=no ; pid=0 }`;
      const values = Object.entries({ ExecStart, Id: name, ActiveState: 'active' });
      return values.flatMap(([key, value]) => (wanted.includes(key) ? `${key}=${value}\n` : [])).join('');
    });
    return shown.join('\n');
  };
}

test.each(['a\n\nb', 'a\nActiveState=failed\nUser=nobody\nb', 'a }\n\nId=other.service\n\n\n\nb'])(
  'the command %j changes the properties of no unit',
  async (script) => {
    const query = systemctl({ 'first.service': 'one', 'mail.service': script, 'last.service': 'two' });
    const units = await readUnits(query, ['systemd:first', 'systemd:mail', 'systemd:last']);
    const found = [...(units?.values() ?? [])].map((each) => [
      each.name,
      each.ActiveState,
      each.User,
      commandsOf(each).map((words) => words.join(' ')),
    ]);
    expect(found).toEqual([
      ['first.service', 'active', '', ['/bin/sh -c one']],
      ['mail.service', 'active', '', [`/bin/sh -c ${script.replaceAll('\n', ' ')}`]],
      ['last.service', 'active', '', ['/bin/sh -c two']],
    ]);
  },
);

test('a continued line of a command is no setting', async () => {
  const [unit] = (await readUnits(systemctl({ 'web.service': 'run' }), ['systemd:web']))?.values() ?? [];
  const text = '# a \\\nAssertPathExists=/real\nExecStart=/bin/env \\\n  ConditionPathExists=/argument run\n';
  expect(neededFiles(unit!, [text]).filter(({ what }) => what === 'file')).toEqual([
    { path: '/real', what: 'file' },
  ]);
});

test('a unit that is asked for by an alias has its own name', async () => {
  const units = await readUnits(async () => 'Id=mariadb.service\nActiveState=active\n', ['systemd:mysql']);
  expect(units?.get('mysql.service')?.name).toBe('mariadb.service');
});
