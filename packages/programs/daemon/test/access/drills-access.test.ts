import { readConfiguration } from '@holdfast/formats';
import { diffConfigurations } from '@holdfast/model';
import { expect, test } from 'vitest';
import { permissionsOf } from '../../../../compat/access/src/access-rules.ts';
import { evaluateAccess } from '../../../../compat/access/src/evaluate-access.ts';
import { withCalendar } from '../../../../monitoring/drills/src/drill-records.ts';

const configuration = readConfiguration(`
role options write xpath:"//crm_config"
role everything write xpath:"/cib"
acl_target alice options
acl_target bob everything
property maintenance-mode=false
`);

/** Returns the ACL verdict on a configuration change that schedules a drill or sets an option. */
function verdictOn(user: string, what: 'a drill' | 'an option'): string {
  const drill = { resource: 'web', kind: 'move', probe: 'command: id' } as const;
  const entry = {
    ...drill,
    when: 'daily 03:00',
    zone: 'UTC',
    handledMs: 0,
    by: { user, host: '', command: '' },
  };
  const option = { id: 'own', rules: [], pairs: [{ id: 'p', name: 'stop-all-resources', value: 'true' }] };
  const after =
    what === 'a drill'
      ? withCalendar(configuration, 'web-move', entry)
      : { ...configuration, options: [...configuration.options, option] };
  const { operations } = diffConfigurations(configuration, after);
  const permissions = permissionsOf(configuration, { user, groups: [] });
  return evaluateAccess(configuration, { user, permissions }, { kind: 'change', operations }).kind;
}

test('permission to set options does not allow scheduling drills, whose commands run as root', () => {
  expect(verdictOn('alice', 'an option')).toBe('answer');
  expect(verdictOn('alice', 'a drill')).toBe('refused');
  expect(verdictOn('bob', 'a drill')).toBe('answer');
});
