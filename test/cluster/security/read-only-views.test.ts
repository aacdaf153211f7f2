// @module-tag soak

import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { CAN_RUN_AS_UNIT, UnitDaemon } from '../../harness/loopback/unit-daemon.ts';
import { until } from '../../harness/timing.ts';

const PLANTED = /Inline[A-Z]\w*/g;

/** An agent that starts only `db`. Otherwise it fails, and repeats a whole command and a single word of it. */
const AGENT = `#!/bin/sh
if [ "$OCF_RESOURCE_INSTANCE $1" = 'db start' ]; then exec touch $0.started; fi
case $1 in
meta-data) echo '<resource-agent name="app"><parameters><parameter name="vault" private="1"/><parameter name="login"/></parameters></resource-agent>' ;;
start) echo "ocf-exit-reason:connection refused: $OCF_RESKEY_check_command as \${OCF_RESKEY_check_command##* }" >&2; exit 1 ;;
monitor) [ $OCF_RESOURCE_INSTANCE = db -a -e $0.started ] || exit 7 ;;
esac
`;

const CONFIGURATION = `
node n1 attributes login=admin:InlineNode
primitive web ocf:test:app params ip=192.0.2.1 vault=InlinePrivate check_command="redis-cli -a InlineArgument" \\
  url="https://app:InlineLogin@db/health?key=InlineQuery" environment="MODE=InlineVariable" \\
  options="rw,password=InlineOption" config='{"auth":"InlineJson"}' \\
  op monitor interval=10s op_params passwd=InlineOperation
primitive db ocf:test:app params command="exec sleep 1000" ready_command="true -pInlineCheck"
alert chat "/bin/true" attributes header="Bearer InlineHeader" to "https://chat.invalid/InlineHook"
role watcher read xpath:"/cib"
role switch write xpath:"//primitive/meta_attributes"
acl_target games watcher
acl_target man watcher switch
property enable-acl=true
`;

describe.runIf(CAN_RUN_AS_UNIT)('what leaves the terminal of root', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-views-'));
  let daemon: UnitDaemon;
  const output = (user: string, line: string) => {
    const { code, stdout, stderr } = daemon.holdfast(line.split(' '), { user });
    expect({ line, code }, stderr).toEqual({ line, code: 0 });
    return stdout + stderr;
  };
  const api = (user: string, path: string, body?: string) =>
    daemon.run(
      [
        'curl',
        '-sf',
        '--unix-socket',
        daemon.socket,
        `http://x/v1/${path}`,
        ...(body ? ['--json', body] : []),
      ],
      { user },
    ).stdout;

  beforeAll(async () => {
    chmodSync(directory, 0o755);
    mkdirSync(join(directory, 'test'));
    writeFileSync(join(directory, 'test/app'), AGENT, { mode: 0o755 });
    daemon = new UnitDaemon({ settings: { agentDirs: [directory], logLevel: 'debug' } });
    await daemon.initCluster();
    const made = daemon.holdfast(['configure', 'load', 'update', '-', '--force'], { input: CONFIGURATION });
    expect(made).toMatchObject({ code: 0 });
    output('root', 'tool attrd_updater -n source -U app:InlineAttribute@tcp(db)');
    output('root', 'resource param web set login admin:InlineSet');
    await until('the failure', 60_000, () => api('root', 'status').includes('connection refused'));
  });
  afterAll(async () => {
    await daemon.destroy();
    rmSync(directory, { recursive: true, force: true });
  });

  test.each([
    ['configure show', 'check_command="redis-cli ******"'],
    ['configure show --secrets', 'ip=192.0.2.1'],
    ['resource param web show url', 'https://******@db/health?******'],
    ['configure diff 0', 'MODE=******'],
    ['tool cibadmin -Q', 'rw,password=******'],
    ['tool crm_resource -r web -g vault', '******'],
    ['tool crm_mon -1 -A', 'source'],
    ['pcs resource config', 'web'],
    ['status', 'connection refused: redis-cli ******'],
    ['history --all', 'connection refused'],
    ['audit', 'login'],
  ])('a role that reads everything finds no secret with %s', (line, expected) => {
    const text = output('games', line);
    expect(text.match(PLANTED)).toBeNull();
    expect(text).toContain(expected);
  });

  test.each([
    ['configuration'],
    ['state'],
    ['transition'],
    ['metrics'],
    ['preview', '{}'],
    ['history/version', '{"version":2}'],
  ])('nor with the route %s', (path, body?: string) => {
    const text = api('games', path, body);
    expect(text).not.toBe('');
    expect(text.match(PLANTED)).toBeNull();
    expect(text).not.toMatch(/"web_last[^}]*"opDigest":"\w/);
  });

  test('a support report and the log have no secret', () => {
    output('root', `report ${directory}/report`);
    const { stdout } = daemon.run([
      'sh',
      '-c',
      `tar -xzOf ${directory}/report.tar.gz; cat ${daemon.logFile}`,
    ]);
    expect(stdout.match(PLANTED)).toBeNull();
    expect(stdout).toContain('connection refused: redis-cli ******');
  });

  test('a simulation by a reader shows no restart', async () => {
    await until('the service', 60_000, () => /db.*Started/.test(output('root', 'tool crm_mon -1')));
    expect(output('games', 'tool crm_simulate -LS')).not.toMatch(/(Restart|Reload) +db/);
  });

  test('a change next to hidden values keeps them', () => {
    const secrets = () => output('root', 'configure show').match(PLANTED);
    const before = secrets();
    output('man', 'resource stop web');
    expect(secrets()).toEqual(before);
    expect(output('root', 'configure show web')).toContain('target-role=Stopped');
  });
});
