import {
  type Configuration,
  diffConfigurations,
  EMPTY_CONFIGURATION,
  maintenanceTimers,
  withMaintenanceEnded,
} from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import {
  ConfigurationDraft,
  declaredConfiguration,
  parseStatement,
  printConfiguration,
  readStatements,
  setClusterMaintenance,
  setNodeAttribute,
  setNodeSwitch,
  setResourceMaintenance,
  setResourceValue,
} from '../../src/index.ts';

const FILE = 'node n1\nprimitive web ocf:heartbeat:Dummy\ngroup site web';
const UNTIL = '2030-01-01T00:00:00.000Z';
const UNTIL_MS = Date.parse(UNTIL);

type Switch = (draft: ConfigurationDraft, on: boolean, until?: string) => void;

const applied = (present: Configuration) =>
  declaredConfiguration(present, readStatements(FILE), ['n1']).configuration;

describe.each<[string, Switch]>([
  ['cluster', setClusterMaintenance],
  ['node', (draft, on, until) => setNodeSwitch(draft, 'n1', 'maintenance', on, until)],
  ['resource', (draft, on, until) => setResourceMaintenance(draft, 'web', on, until)],
])('a timed maintenance of a %s', (kind, set) => {
  function switched(before: Configuration, on: boolean, until?: string): Configuration {
    const draft = new ConfigurationDraft(before);
    set(draft, on, until);
    return draft.configuration();
  }
  const timed = () => switched(applied(EMPTY_CONFIGURATION), true, UNTIL);

  test('ends at its time', () => {
    const early = withMaintenanceEnded(timed(), UNTIL_MS - 1);
    expect(maintenanceTimers(early)).toMatchObject([{ kind, untilMs: UNTIL_MS, isOn: true }]);
    const text = printConfiguration(withMaintenanceEnded(timed(), UNTIL_MS), { oneLine: true });
    expect(text).toMatch(/maintenance(-mode)?=false/);
    expect(text).not.toContain('maintenance-until');
  });

  test.each([true, false])('loses its timer to a later command (on: %s)', (on) => {
    expect(maintenanceTimers(switched(timed(), on))).toEqual([]);
  });

  test('loses its timer to a plain write of the setting', () => {
    const draft = new ConfigurationDraft(timed());
    if (kind === 'resource') setResourceValue(draft, 'web', 'meta', 'maintenance', 'true');
    else if (kind === 'node') setNodeAttribute(draft, 'n1', 'maintenance', 'true');
    else draft.put(parseStatement('property maintenance-mode=true'));
    expect(maintenanceTimers(draft.configuration())).toEqual([]);
  });

  test('is not drift', () => {
    expect(diffConfigurations(timed(), applied(timed())).operations).toEqual([]);
  });
});
