import { readConfiguration } from '@holdfast/formats';
import { CrmCluster, FENCING } from '@holdfast/in-memory-cluster';
import { type Configuration, withoutSecrets } from '@holdfast/model';
import { expect, test, vi } from 'vitest';
import { maskedValueError } from '../src/masked-value-error.ts';

// The spy lets a test store a configuration that an earlier version accepted.
vi.mock('../src/masked-value-error.ts', { spy: true });

function answerTo(cluster: CrmCluster, configuration: Configuration): string {
  const id = cluster.configure('n1', configuration);
  cluster.run(1000);
  return JSON.stringify(cluster.answers.get(id));
}

test.each([
  'primitive a Dummy params password=tulip',
  'primitive a Dummy params vault=tulip',
  'primitive a Dummy params environment="X=tulip4711tulip MODE=production"',
  'primitive a Dummy params command="app --password tulip -v"',
  'primitive a Dummy params command="app --vault=tulip -v"',
  `primitive a Dummy params conninfo="host=db password='tulip tulip' port=1"`,
  'primitive a Dummy params url="redis://:tulip@cache:6379"',
  'primitive a Dummy params command="curl https://hooks.slack.com/services/tulip"',
  'primitive a Dummy op monitor interval=10s op_params password=tulip',
  'rsc_template t Dummy params password=tulip',
  'node n4 attributes password=tulip',
  'property password=tulip',
  'alert chat "/bin/true" to "https://chat.example.com/tulip"',
])('the masked form of %s is refused', (text) => {
  const cluster = new CrmCluster(`${FENCING}\n${text}`);
  const stored = () => cluster.leader()?.node?.configuration();
  const before = stored();
  const whole = readConfiguration(`${FENCING}\n${text}`);
  const shown = withoutSecrets(whole, (name) => name === 'vault' || name === 'password');
  expect(answerTo(cluster, shown)).toContain('placeholder of a hidden secret');
  expect(stored()).toEqual(before);
});

test.each(['******2', '(hidden)'])('the placeholder %s is refused', (value) => {
  const configuration = readConfiguration(`${FENCING}\nprimitive a Dummy params password="${value}"`);
  expect(answerTo(new CrmCluster(FENCING), configuration)).toContain('a: password');
});

test.each([
  `command="echo '****** start ******'"`,
  `command="MOTD='****** start' app"`,
  'command="app --rule=********"',
  'password="ab******cd"',
  'schedule="* * * * * *"',
])('the text %s is accepted', (parameter) => {
  const configuration = readConfiguration(`${FENCING}\nprimitive a Dummy params ${parameter}`);
  expect(answerTo(new CrmCluster(FENCING), configuration)).toContain('"ok":true');
});

test('a resource with a placeholder that an earlier version has stored can be edited', () => {
  const cluster = new CrmCluster(FENCING);
  const stored = 'primitive a Dummy params password="******"';
  vi.mocked(maskedValueError).mockReturnValueOnce(undefined);
  cluster.load(stored);
  cluster.load(`${stored} fake=1\ngroup g a`);
  expect(cluster.resource('a')?.role).toBe('Started');
});
