import { expect, test } from 'vitest';
import { parseAgentMetadata, pidFileOf } from '../../src/index.ts';

const ENVIRONMENT = {
  HA_RSCTMP: '/run/agents',
  OCF_RESOURCE_INSTANCE: 'web:1',
  OCF_RESKEY_pid: '/srv/own.pid',
};

function pidFile(parameters: string, note = '', environment: Readonly<Record<string, string>> = ENVIRONMENT) {
  const read = parseAgentMetadata(
    `<resource-agent name="a"><parameters>${parameters}</parameters><actions/>${note}</resource-agent>`,
  );
  return read.ok ? pidFileOf(read.metadata, environment) : read.problem;
}

const parameter = (name: string, initial = '') =>
  `<parameter name="${name}"><content type="string" default="${initial}"/></parameter>`;

test('expands shell variables in the pid file path that an agent declares', () => {
  const note = (path: string) => pidFile('', `<?holdfast pid-file="${path}" resident="1"?>`);
  expect(note('${HA_RSCTMP}/a-${OCF_RESOURCE_INSTANCE}.pid')).toBe('/run/agents/a-web:1.pid');
  expect(note('${OCF_RESKEY_pid:-${HA_RSCTMP}/a.pid}')).toBe('/srv/own.pid');
  expect(note('${OCF_RESKEY_other:-${HA_RSCTMP}/a.pid}')).toBe('/run/agents/a.pid');
  expect(note('${OCF_RESKEY_other}')).toBeUndefined();
});

test('without a declared pid file, uses the value or default of a conventional pid file parameter', () => {
  expect(pidFile(parameter('pid', '/run/a.pid'))).toBe('/srv/own.pid');
  expect(pidFile(parameter('named_pidfile', '/run/named.pid'))).toBe('/run/named.pid');
  expect(pidFile(parameter('pidfile'))).toBeUndefined();
  expect(pidFile(parameter('rapid', '/run/a.pid'))).toBeUndefined();
  expect(pidFile(parameter('pidfile_name', 'redis.pid'))).toBeUndefined();
});
