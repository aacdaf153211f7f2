import {
  type Configuration,
  diffConfigurations,
  EMPTY_CONFIGURATION,
  validateConfiguration,
} from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import {
  ConfigurationDraft,
  declaredConfiguration,
  printConfiguration,
  readConfiguration,
  readStatements,
  setManaged,
  setTargetRole,
  stopUntil,
} from '../../src/index.ts';

const MEMBERS = ['n1', 'n2'];

function apply(present: Configuration, text: string) {
  const { configuration, notes } = declaredConfiguration(present, readStatements(text), MEMBERS);
  const again = declaredConfiguration(configuration, readStatements(text), MEMBERS).configuration;
  expect(diffConfigurations(configuration, again).operations, 'the second run').toEqual([]);
  const changed = diffConfigurations(present, configuration).operations.length > 0;
  return { configuration, notes, changed, text: printConfiguration(configuration, { oneLine: true }) };
}

function edited(text: string, edit: (draft: ConfigurationDraft) => void): Configuration {
  const draft = new ConfigurationDraft(readConfiguration(text));
  edit(draft);
  return draft.configuration();
}

const AB = 'primitive a Dummy\nprimitive b Dummy\n';
const ROLES = 'role r read xpath:/cib\nrole w write xpath:/cib\n';
const NIGHT = 'rsc_defaults night: rule date spec hours=0-5 resource-stickiness=0\n';
const SCORED = 'rsc_defaults high: $score=2 resource-stickiness=3\n';
const DAY = 'rsc_defaults day: resource-stickiness=9\n';

test.each([
  ['statement order', AB, 'primitive b Dummy\nprimitive a Dummy'],
  ['comments and line ends', 'primitive a Dummy', '# why\r\nprimitive a \\\r\n  Dummy\r\n'],
  ['the name of the agent', 'primitive a Dummy', 'primitive a ocf:heartbeat:Dummy'],
  [
    'attribute order',
    'primitive a Dummy params x=1 y=2 meta m=1',
    'primitive a Dummy meta m=1 params y="2" x=1',
  ],
  ['inner ids', 'primitive a Dummy params $id=p x=1', 'primitive a Dummy params x=1'],
  [
    'operations',
    'primitive a Dummy op start timeout=60 op monitor interval=10 timeout=20s',
    'primitive a Dummy op monitor timeout=20000ms interval=10s op start timeout=1min',
  ],
  [
    'old option names',
    'property fencing-enabled=false batch-limit=2',
    'property batch-limit=2\nproperty stonith-enabled=no',
  ],
  ['the order of scored sets', `${DAY}${SCORED}`, `${SCORED}${DAY}`],
  ['moved options', 'rsc_defaults resource-stickiness=5', 'property default-resource-stickiness=5'],
  ['the ids of sets', 'rsc_defaults other: priority=1', 'rsc_defaults priority=1'],
  ['ms', `${AB}clone c a meta promotable=true`, `ms c a\n${AB}`],
  ['scores and roles', `${AB}colocation c inf: a b:Promoted`, `${AB}colocation c INFINITY: a b:Master`],
  ['fencing targets', 'fencing_topology n2: f n1: f', 'fencing_topology f'],
  [
    'alert sections',
    'alert a /x attributes p=1 q=2 meta t=1 to r',
    'alert a /x meta t=1 attributes q=2 p=1 to r',
  ],
])('a difference in %s is no change', (_, present, files) => {
  expect(apply(readConfiguration(present), files).changed).toBe(false);
});

test.each([
  ['a parameter', 'primitive a Dummy params timeout=10', 'primitive a Dummy params timeout=10s'],
  [
    'a secret reference',
    'primitive a Dummy params password=x',
    'primitive a Dummy params password=secret:file:/x',
  ],
  ['an interval', 'primitive a Dummy op monitor interval=10', 'primitive a Dummy op monitor interval=11'],
  ['group order', `${AB}group g a b`, `${AB}group g b a`],
  ['membership', `${AB}group g a b`, `${AB}group g a`],
  ['the kind of an order', `${AB}order o Mandatory: a b`, `${AB}order o Optional: a b`],
  ['the role of a user', `${ROLES}acl_target u r`, `${ROLES}acl_target u w`],
  ['the precedence of sets', NIGHT + DAY, DAY + NIGHT],
  [
    'the precedence of blocks',
    'primitive a Dummy params x=1 params x=2',
    'primitive a Dummy params x=2 params x=1',
  ],
  ['fencing order', 'fencing_topology n1: f g', 'fencing_topology n1: g f'],
  ['an invalid option', 'property fencing-enabled=true', 'property fencing-enabled=perhaps'],
  ['a recipient', 'alert a /x to r', 'alert a /x to s'],
])('a difference in %s is applied', (_, present, files) => {
  const { changed, text } = apply(readConfiguration(present), files);
  expect(changed).toBe(true);
  expect(text).toBe(printConfiguration(readConfiguration(files), { oneLine: true }));
});

test('an id that a new reference needs is written', () => {
  const files = 'primitive a Dummy params $id=p x=1\nprimitive b Dummy params $id-ref=p';
  const { configuration } = apply(readConfiguration('primitive a Dummy params x=1'), files);
  expect(validateConfiguration(configuration).errors).toEqual([]);
});

test('a new object does not reuse the inner ids of a renamed one', () => {
  const present = edited('primitive a Dummy params x=1', (draft) => draft.rename('a', 'b'));
  const { configuration } = apply(present, 'primitive a Dummy params x=2\nprimitive b Dummy params x=1');
  expect(validateConfiguration(configuration).errors).toEqual([]);
  expect(diffConfigurations(present, configuration).operations).toHaveLength(1);
});

describe('operational state', () => {
  const STATE = `node 1: n1 attributes site=a standby=on db-data-status=LATEST
node n2 attributes maintenance=true rack=7
location cli-prefer-a a role=Started inf: n1
location drbd-fence-by-handler-r0-a a rule -inf: #uname ne n1
location own b 5: n1
property maintenance-mode=true dc-version=2.1 last-lrm-refresh=9 witness-object=s3://b/p witness-object-secret=s
property holdfast-drills: drill-calendar-x="{}"
`;
  const present = readConfiguration(AB + STATE);
  const FILES = `${AB}node n1 attributes site=a\nlocation own b 5: n1\n`;

  test('is no change, and neither is an old copy of it in the files', () => {
    expect(apply(present, FILES).changed).toBe(false);
    const stale = `property last-lrm-refresh=1 a_REPL_INFO=n2\nproperty holdfast-drills: drill-calendar-y="{}"
location drbd-fence-by-handler-r1-b b rule -inf: #uname ne n1`;
    expect(apply(present, FILES + stale).changed).toBe(false);
  });

  test('includes the options of cluster watchdog, but no timeout that stands alone', () => {
    const on = readConfiguration(`${AB}property fencing-watchdog=emulated fencing-watchdog-timeout=5s`);
    expect(apply(on, AB).changed).toBe(false);
    const { text } = apply(on, `${AB}property stonith-watchdog-timeout=9s`);
    expect(text.match(/\S*watchdog\S*/g)).toEqual([
      'stonith-watchdog-timeout=9s',
      'fencing-watchdog=emulated',
    ]);
    expect(apply(readConfiguration(`${AB}property fencing-watchdog-timeout=5s`), AB).text).not.toContain(
      '5s',
    );
  });

  test('survives a change of the objects that contain it', () => {
    const { text } = apply(present, `${FILES.replace('site=a', 'site=b')}property batch-limit=3`);
    for (const kept of [
      'node 1: n1',
      'site=b',
      'standby=on',
      'LATEST',
      'rack=7',
      'maintenance-mode=true',
      'secret=s',
    ])
      expect(text).toContain(kept);
  });

  test('is not ended by the values that earlier commands left in the files', () => {
    const files = FILES.replace('site=a', 'site=a standby=off');
    expect(apply(present, `${files}property maintenance-mode=false`).changed).toBe(false);
  });

  test('yields to a standby or maintenance that the files state', () => {
    const normal = readConfiguration(`${AB}node n1 attributes standby=off\nproperty maintenance-mode=false`);
    const { text } = apply(normal, `${AB}node n1 attributes standby=on\nproperty maintenance-mode=true`);
    expect(text).toMatch(/standby=on.*maintenance-mode=true/s);
  });

  test('ends with its resource', () => {
    expect(apply(present, 'primitive b Dummy').text).not.toMatch(/cli-prefer|drbd-fence/);
  });

  test('includes the stop of a restart in progress', () => {
    const stopped = edited(AB, (draft) => stopUntil(draft, 'a', '2030-01-01T00:00:00Z'));
    expect(apply(stopped, AB).changed).toBe(false);
  });
});

describe('a resource that a command has switched', () => {
  test('is drift while it is stopped or unmanaged, and is named', () => {
    const present = edited(AB, (draft) => {
      setTargetRole(draft, 'a', 'Stopped');
      setManaged(draft, 'b', false);
    });
    expect(apply(present, AB).notes).toEqual([
      expect.stringContaining('a loses target-role=Stopped'),
      expect.stringContaining('b loses is-managed=false'),
    ]);
  });

  test('is no drift once it is started, unless that overrides the files', () => {
    const start = (draft: ConfigurationDraft): void => setTargetRole(draft, 'a', 'Started');
    expect(apply(edited(AB, start), AB).changed).toBe(false);
    const files = `${AB}rsc_defaults target-role=Stopped`;
    expect(apply(edited(files, start), files).text).not.toContain('Started');
  });
});

test('a new alert sends incidents, and an existing one what it sent before', () => {
  const files = 'alert a mail to x';
  expect(apply(EMPTY_CONFIGURATION, files).text).toBe('alert a mail meta send=incidents to x\n');
  for (const meta of ['', 'meta send=events'])
    expect(apply(readConfiguration(`alert a mail ${meta} to x`), files).changed).toBe(false);
});
