import { createHash } from 'node:crypto';
import { parseCib, readConfiguration } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { APPLIED_OPTIONS } from '../../src/configuration/cluster-options.ts';
import { LIMITS, validateConfiguration } from '../../src/index.ts';
import { OPERATION_META, RESOURCE_META } from '../../src/validate/known-names.ts';

/** Returns the validation errors of a configuration with the given resources and one cluster option. */
function errors(resources: string, option = ''): string[] {
  const { configuration } = parseCib(`<cib validate-with="pacemaker-3.9"><configuration>
    <crm_config><cluster_property_set id="o">${option}</cluster_property_set></crm_config><nodes/>
    <resources>${resources}</resources><constraints/></configuration></cib>`);
  return validateConfiguration(configuration).errors.map(({ problem }) => problem);
}

const option = (name: string, value: string): string => `<nvpair id="p" name="${name}" value="${value}"/>`;
const primitive = (inner = ''): string =>
  `<primitive id="a" class="ocf" provider="acme" type="web">${inner}</primitive>`;

test('an empty value is invalid for a typed cluster option and means unset for a meta attribute', () => {
  expect(errors('', option('placement-strategy', ''))).toHaveLength(1);
  expect(errors('', option('stop-all-resources', ''))).toHaveLength(1);
  expect(errors('', option('cluster-name', ''))).toEqual([]);
  expect(
    errors(primitive('<meta_attributes id="m"><nvpair id="n" name="priority" value=""/></meta_attributes>')),
  ).toEqual([]);
});

test('timeouts cannot be negative, except where a negative value has a meaning', () => {
  expect(errors('', option('fencing-timeout', '-1'))).toHaveLength(1);
  expect(errors('', option('shutdown-lock-limit', '-1'))).toHaveLength(1);
  expect(errors('', option('fencing-watchdog-timeout', '-1'))).toEqual([]);
});

test('two recurring operations with the same name and interval are an error, whatever their roles', () => {
  const monitors = (interval: string): string => `<operations>
    <op id="m1" name="monitor" interval="10s" role="Promoted"/>
    <op id="m2" name="monitor" interval="${interval}" role="Unpromoted"/></operations>`;
  expect(errors(primitive(monitors('10')))).toEqual(['a: two monitor operations have the same interval']);
  expect(errors(primitive(monitors('11')))).toEqual([]);
});

test('a bundle that contains a resource needs network settings that make it reachable', () => {
  const bundle = (container: string, network: string, inner = primitive()): string =>
    `<bundle id="b"><podman image="i" ${container}/><network ${network}/>${inner}</bundle>`;
  expect(errors(bundle('', ''))).toEqual([
    'the bundle b has a primitive, so it requires ip-range-start or control-port',
  ]);
  expect(errors(bundle('replicas-per-host="2"', 'control-port="3121"'))).toEqual([
    'the bundle b requires ip-range-start for more than one replica per host',
  ]);
  expect(errors(bundle('', 'control-port="3121"'))).toEqual([]);
  expect(errors(bundle('replicas-per-host="2"', 'ip-range-start="10.0.0.1"'))).toEqual([]);
  expect(errors(bundle('', '', ''))).toEqual([]);
});

test('an invalid resource pattern is an error', () => {
  const { configuration } = parseCib(`<cib><configuration><crm_config/><nodes/><resources/><constraints>
    <rsc_location id="l" rsc-pattern="(a" node="n1" score="1"/></constraints></configuration></cib>`);
  const { errors: found } = validateConfiguration(configuration);
  expect(found.map(({ problem }) => problem)).toEqual([
    expect.stringContaining('invalid regular expression'),
  ]);
});

test('accepts the legacy value poweroff for both fencing-action and stonith-action', () => {
  expect(errors('', option('fencing-action', 'poweroff'))).toEqual([]);
  expect(errors('', option('stonith-action', 'poweroff'))).toEqual([]);
  expect(errors('', option('fencing-action', 'on'))).toHaveLength(1);
});

test('warns about an alert that names neither a program nor a built-in delivery method', () => {
  const warnings = (path: string, attribute = '') => {
    const pairs =
      attribute &&
      `<instance_attributes id="i"><nvpair id="n" name="${attribute}" value="x"/></instance_attributes>`;
    const to = `<recipient id="r" value="x">${pairs}</recipient>`;
    const alerts = `<alerts><alert id="a" path="${path}">${to}</alert></alerts>`;
    const { configuration } = parseCib(`<cib validate-with="pacemaker-3.9"><configuration>
      <crm_config/><nodes/><resources/><constraints/>${alerts}</configuration></cib>`);
    return validateConfiguration(configuration).warnings.map(({ problem }) => problem);
  };
  expect(warnings('webhok')).toEqual([
    '"webhok" is neither an absolute path nor a built-in alert (webhook, mail, slack, alertmanager, pagerduty)',
  ]);
  expect([...warnings('webhook', 'token'), ...warnings('/usr/bin/x', 'any')]).toEqual([]);
  expect(warnings('mail', 'sever')).toEqual([
    'a: mail has no attribute sever (valid attributes: server, user, password, from)',
  ]);
});

test('the options that are validated when a change is applied are exactly those of level 2', () => {
  const digests = [APPLIED_OPTIONS, RESOURCE_META, OPERATION_META].map((table) => {
    const checked = [...table].filter(([, type]) => type !== 'text').sort();
    return createHash('sha256').update(JSON.stringify(checked)).digest('hex').slice(0, 16);
  });
  expect(digests).toEqual(['a2b7c0dec5156a78', '9b9e38ce7690f95c', '19d55e5eca5c133c']);
});

test('an attribute added after level 2 is validated when a change is proposed, wherever it can appear', () => {
  const later = 'meta move-back-after=soon';
  const agent = 'ocf:pacemaker:Dummy';
  const problems = (text: string) =>
    validateConfiguration(readConfiguration(text)).errors.map(({ problem }) => problem);
  expect(problems(`primitive a ${agent} ${later}`)[0]).toMatch(
    /^a: move-back-after "soon" is not a duration/,
  );
  expect(problems(`primitive a ${agent} ${later}\nclone c a`)).toHaveLength(1);
  expect(problems(`primitive a ${agent}\ngroup g a ${later}`)).toHaveLength(1);
  expect(problems('rsc_defaults move-back-after=soon')).toHaveLength(1);
  expect(problems(`primitive a ${agent} meta move-back-after=10min`)).toEqual([]);
});

test('a location constraint that names a node in another case causes no warning', () => {
  const configuration = readConfiguration('primitive a Dummy\nlocation l a 1: M2\nlocation k a 1: m3\n');
  const { warnings } = validateConfiguration(configuration, { nodes: ['m1', 'm2'] });
  const problems = warnings.map(({ problem }) => problem);
  expect(problems.filter((each) => each.includes('unknown node'))).toEqual(['k: unknown node m3']);
});

test('a template of systemd needs an instance', () => {
  const unit = (type: string) => errors(`<primitive id="a" class="systemd" type="${type}"/>`);
  expect(unit('web@')).toEqual(['a: web@ is a template; name an instance, as in web@NAME']);
  expect(unit('web@.socket')).toHaveLength(1);
  expect([...unit('web@main'), ...unit('postfix@-')]).toEqual([]);
});

test('a value that the daemon would refuse as too long is an error, wherever it stands', () => {
  const problems = (text: string): string[] =>
    validateConfiguration(readConfiguration(text)).errors.map(({ problem }) => problem);
  const longest = 'x'.repeat(LIMITS.valueLength);
  expect(problems(`primitive a ocf:acme:web meta note=${longest}`)).toEqual([]);
  expect(problems(`primitive a ocf:acme:web meta note=${longest}x`)).toEqual([
    'a: note is longer than 262144 characters',
  ]);
  expect(problems(`primitive a ocf:acme:web description=${longest}x`)).toEqual([
    'a: description is longer than 262144 characters',
  ]);
  expect(problems(`node n1 attributes note=${longest}x`)).toEqual([
    'n1: note is longer than 262144 characters',
  ]);
  expect(problems(`primitive a ocf:acme:web params note=${longest}x`)).toEqual([
    'a: the parameter note is longer than the 131071 bytes that Linux allows',
  ]);
});
