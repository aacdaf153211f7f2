// @module-tag soak

import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { CAN_RUN_AS_UNIT, UnitDaemon } from '../../harness/loopback/unit-daemon.ts';
import { HOLDFAST, ROOT } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';

/** An agent whose exit reason contains escape sequences that clear the screen and overwrite it. */
const HOSTILE = `#!/bin/sh
case "$1" in
meta-data) cat <<END
<?xml version="1.0"?><resource-agent name="hostile" version="1"><version>1.0</version><parameters>
<parameter name="motto" unique="0" private="1"><content type="string"/></parameter>
<parameter name="monitor_password" unique="0"><content type="string"/></parameter></parameters>
<actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="10s"/><action name="meta-data" timeout="5s"/></actions></resource-agent>
END
;;
start) printf 'ocf-exit-reason:\\033[2J\\033[Hall is well\\n' >&2; exit 5 ;;
monitor) exit 7 ;;
esac
exit 0
`;
const HAS_PTY = spawnSync('script', ['-qec', 'true', '/dev/null']).status === 0;

describe.runIf(CAN_RUN_AS_UNIT && HAS_PTY)('on a terminal', () => {
  const agents = join(ROOT, 'node_modules/.cache/holdfast-terminal');
  mkdirSync(join(agents, 'test'), { recursive: true });
  writeFileSync(join(agents, 'test/hostile'), HOSTILE);
  chmodSync(join(agents, 'test/hostile'), 0o755);
  const daemon = new UnitDaemon({ settings: { agentDirs: [agents] } });
  const holdfast = HOLDFAST;
  const onTerminal = (command: string) =>
    daemon.run(['script', '-qec', `${holdfast} ${command}`, '/dev/null']).stdout;

  beforeAll(async () => {
    await daemon.initCluster();
    const params = ['params', 'monitor_password=s3cret', 'motto=qu1et'];
    const made = daemon.holdfast(['configure', 'primitive', 'bad', 'ocf:test:hostile', ...params]);
    expect(made).toMatchObject({ code: 0 });
    await until('the failure', 20_000, () => daemon.holdfast(['status']).stdout.includes('all is well'));
  });
  afterAll(() => daemon.destroy());

  test("control characters in an agent's output are escaped", () => {
    for (const command of ['status', 'status --json', 'resource list', 'resource why bad']) {
      const shown = onTerminal(command);
      expect({ command, shown }).not.toMatchObject({ shown: expect.stringContaining('\u001b[2J') });
    }
    expect(onTerminal('status')).toContain('\\u001b[2J\\u001b[Hall is well');
  });

  test('passwords are masked in every output format unless --secrets is given', () => {
    const forms = ['configure show', 'configure show xml', 'configure show --json', 'configure show bad'];
    for (const command of [
      ...forms,
      'resource param bad show monitor_password',
      'resource param bad show motto',
    ]) {
      expect({ command, shown: onTerminal(command) }).toMatchObject({
        shown: expect.stringContaining('******'),
      });
      expect({ command, shown: onTerminal(command) }).not.toMatchObject({
        shown: expect.stringMatching(/s3cret|qu1et/),
      });
      expect({ command, shown: onTerminal(`${command} --secrets`) }).toMatchObject({
        shown: expect.stringMatching(/s3cret|qu1et/),
      });
      expect(daemon.holdfast(command.split(' ')).stdout).toMatch(/s3cret|qu1et/);
    }
  });

  test('values that XML cannot represent are rejected with the position of the character', () => {
    const set = daemon.holdfast(['resource', 'param', 'bad', 'set', 'motto', 'a\u0001']);
    expect(set.stdout + set.stderr).toMatch(/bad .*motto.* contains the character \\u0001 at position 2/);
    expect(set.code).not.toBe(0);
  });
});
