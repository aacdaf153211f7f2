// @module-tag system
// @module-tag exclusive
// On a starved host, the daemons' reads of secrets time out.

import { createHash } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ControlClient } from '../../../packages/libraries/client/src/index.ts';
import { CAN_RUN_AS_UNIT, UnitDaemon } from '../../harness/loopback/unit-daemon.ts';
import { ROOT } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';

/* Every planted secret begins with "Inline" or "Hidden", so that one search finds any of them. */
const INLINE = /Inline[A-Z]\w*/g;
const BY_REFERENCE = /Hidden[A-Z]\w*/g;
const NODES = ['n1', 'n2', 'n3'];
const BIN = join(ROOT, 'node_modules/.bin');

const PARAMETERS = `<parameters><parameter name="vault" private="1"/><parameter name="password"/><parameter name="url"/>
<parameter name="environment"/><parameter name="pin"><content type="integer"/></parameter></parameters>`;

/** A resource agent that appends what it is given to a file, and repeats it on standard error. */
const agent = (directory: string) => `#!/bin/sh
on=${directory}/on-$HOLDFAST_NODE-$OCF_RESOURCE_INSTANCE
given="$OCF_RESKEY_vault $OCF_RESKEY_password $OCF_RESKEY_url $OCF_RESKEY_environment $OCF_RESKEY_pin"
[ $1 = meta-data ] && exec echo '<resource-agent name="echo">${PARAMETERS}</resource-agent>'
echo "$HOLDFAST_NODE $OCF_RESOURCE_INSTANCE $1 $given" >> ${directory}/given
echo "ocf-exit-reason:given $given" >&2
case $1 in
start) [ $OCF_RESOURCE_INSTANCE != broken ] && touch $on ;;
stop) rm -f $on ;;
monitor) [ -e $on ] || exit 7 ;;
esac
`;

const fenceAgent = (directory: string) => `#!/bin/sh
[ "$2" = metadata ] && exec echo '<resource-agent name="fence_echo">${PARAMETERS}</resource-agent>'
given=$(tr '\\n' ' ')
echo "$HOLDFAST_NODE $given" >> ${directory}/given
echo "$given"
`;

describe.runIf(CAN_RUN_AS_UNIT)('secrets', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-secrets-'));
  const at = (name: string) => join(directory, name);
  const daemons: UnitDaemon[] = [];
  const posts: string[] = [];
  const receiver = createServer(({ url, headers }, response) => {
    posts.push(`${url} ${headers.authorization}`);
    response.writeHead(url?.includes('Inline') ? 404 : 200).end(`no such hook: ${url}`);
  });
  let hook = '';
  let client: ControlClient;
  /** Everything that the commands have printed. */
  let printed = '';

  const write = (name: string, text: string, mode = 0o600) => {
    mkdirSync(dirname(at(name)), { recursive: true });
    writeFileSync(at(name), text, { mode });
  };
  const shell = (line: string) => {
    const { code, stdout, stderr } = daemons[0]!.run(['sh', '-c', `PATH=${BIN}:$PATH; ${line}`]);
    printed += stdout + stderr;
    return { line, code, output: stdout + stderr };
  };
  const done = (line: string) => {
    const result = shell(line);
    expect(result.code, `${line}: ${result.output}`).toBe(0);
    return result.output;
  };
  const given = () => (existsSync(at('given')) ? readFileSync(at('given'), 'utf8') : '');
  const isGiven = (pattern: RegExp) => until(String(pattern), 60_000, () => pattern.test(given()));
  const nodeOf = async (id: string) =>
    (await client.status()).resources.find((each) => each.id === id)?.nodes[0];

  beforeAll(async () => {
    await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve));
    hook = `127.0.0.1:${(receiver.address() as AddressInfo).port}`;
    write('ocf/test/echo', agent(directory), 0o755);
    write('fence/fence_echo', fenceAgent(directory), 0o755);
    write('shared', 'HiddenFile\n');
    write('hook', `http://${hook}/HiddenHook\n`);
    for (const name of NODES) {
      const lrm = `${name}/lib/pacemaker/lrm/secrets`;
      for (const [file, value] of Object.entries({
        'power/password': 'HiddenFence',
        'db/vault': 'HiddenLrm',
      })) {
        write(`${lrm}/${file}`, `${value}\n`);
        write(`${lrm}/${file}.sign`, `${createHash('md5').update(value).digest('hex')}\n`);
      }
      write(`${name}/token`, 'HiddenToken');
      if (name !== 'n1') write(`${name}/db`, 'HiddenCredential\n');
      const daemon = new UnitDaemon({
        name,
        settings: {
          agentDirs: [at('ocf')],
          fenceAgentDirs: [at('fence')],
          logLevel: 'debug',
          detectionTimeoutMs: 30_000,
        },
        environment: { CREDENTIALS_DIRECTORY: at(name) },
        within: ['unshare', '-m', 'sh', '-c', `mount --bind ${at(name)}/lib /var/lib && exec "$0" "$@"`],
      });
      daemons.push(daemon);
    }
    for (const daemon of daemons) await until('the socket', 60_000, () => daemon.isListening());
    await daemons[0]!.initCluster();
    client = new ControlClient({ socketPath: daemons[0]!.socket });
    for (const daemon of daemons.slice(1)) {
      const input = daemons[0]!.holdfast(['cluster', 'token']).stdout.trim();
      expect(daemon.holdfast(['cluster', 'join', '-'], { input })).toMatchObject({ code: 0 });
    }
  });

  afterAll(async () => {
    receiver.close();
    await Promise.all(daemons.map((daemon) => daemon.destroy()));
    rmSync(directory, { recursive: true, force: true });
  });

  test('references reach the agents, and a resource avoids the node that lacks its secret', async () => {
    const file = `secret:file:${at('shared')}`;
    const statements = [
      `primitive power stonith:fence_echo meta provides=power params password=lrm:// vault=InlineFence pcmk_host_argument=port pcmk_host_list="${NODES.join(' ')}"`,
      `primitive db ocf:test:echo params vault=lrm:// password=secret:credential:db pin=${file} \\`,
      `  environment="MODE=fast ANY=${file}" op monitor interval=1s`,
      'location db-on-n1 db 100: n1',
      `primitive broken ocf:test:echo params url=${file} vault=InlineBroken`,
      `alert chat webhook attributes token=secret:credential:token meta send=events to secret:file:${at('hook')}`,
    ];
    write('cluster.crm', statements.join('\n'));
    done(`holdfast configure load update ${at('cluster.crm')}`);
    await isGiven(/^n[23] db start HiddenLrm HiddenCredential +MODE=fast ANY=HiddenFile HiddenFile$/m);
    await until('the alert', 60_000, () => posts.includes('/HiddenHook Bearer HiddenToken'));
    expect(given()).not.toMatch(/^n1 db start|secret:|lrm:/m);
    expect(done('holdfast resource why db')).toContain(
      `password is unavailable on n1: ${at('n1/db')} does not exist`,
    );
    expect(shell(`holdfast resource meta db set note ${file}`).output).toContain('resolved only in');
  });

  test('cluster check names the node that lacks a secret and the one that exposes it', () => {
    chmodSync(at('n2/db'), 0o644);
    const { code, output } = shell('holdfast cluster check');
    expect(output.match(/secrets +n.*/g)).toEqual([
      `secrets  n1 lacks the secret for password of db: ${at('n1/db')} does not exist`,
      `secrets  n2 exposes the secret for password of db: other users have access to ${at('n2/db')} (mode 644)`,
    ]);
    expect(code).toBe(1);
  });

  test.each([' \n', '\n\n'])('cluster check names a secret that ends with %j', (end) => {
    const stored = readFileSync(at('n1/token'), 'utf8');
    write('n1/token', stored.trim() + end);
    const { output } = shell('holdfast cluster check');
    write('n1/token', stored);
    expect(output).toContain(
      `n1 may misread the secret for token of chat: it begins or ends with white space in ${at('n1/token')}`,
    );
  });

  test('a running resource survives the rotation of its secret', async () => {
    const node = await until('the resource', 60_000, () => nodeOf('db'));
    const { logFile } = daemons[NODES.indexOf(node)]!;
    rmSync(at(`${node}/db`));
    await until('the warning', 60_000, () =>
      readFileSync(logFile, 'utf8').includes('its last value is used'),
    );
    write(`${node}/db`, 'HiddenRotated\n');
    await isGiven(/db monitor HiddenLrm HiddenRotated/);
    expect(given()).not.toContain(`${node} db stop`);
  });

  test('inline secrets can be given and changed with every family of commands', async () => {
    const xml = '<nvpair id="web-instance_attributes-vault" name="vault" value="InlineXml"/>';
    const { commands } = await client.daemon();
    for (const line of [
      `holdfast configure primitive web ocf:test:echo params vault=InlinePrivate password=InlinePassword \
        environment=DB_PASSWORD=InlineVariable url=postgres://app:InlineUrl@db/shop`,
      'holdfast resource param web set vault InlineSet',
      `crm resource param web set environment 'MODE=fast API_KEY=InlineCrm'`,
      'pcs resource update web vault=InlinePcs',
      // Like Pacemaker's, this tool confirms the value to the user who gave it.
      `${commands}/crm_resource -r web -p vault -v InlineTool > /dev/null`,
      `${commands}/cibadmin --modify --xml-text '${xml}'`,
      `${commands}/crm_attribute --node n2 --lifetime reboot --name db_password --update InlineAttribute`,
      `holdfast configure alert pager webhook meta send=events to http://${hook}/services/InlineHook`,
      `pcs alert recipient add pager value=http://shop:InlineBasic@${hook}/hook`,
      `${commands}/crm_resource -r broken --validate -V`,
    ])
      done(line);
    expect(given()).toMatch(/broken validate-all InlineBroken +HiddenFile/);
    await isGiven(/web start Inline\w+ InlinePassword .*API_KEY=InlineCrm/);
    await until('the refused alert', 60_000, () => posts.some((each) => each.includes('InlineHook')));
  });

  test('a node is fenced by the only other node that has the secret of the device', async () => {
    const host = await until('the device', 60_000, () => nodeOf('power'));
    const target = host === 'n3' ? 'n2' : 'n3';
    const other = NODES.find((name) => name !== host && name !== target);
    rmSync(at(`${host}/lib/pacemaker/lrm/secrets/power`), { recursive: true });
    await client.fence({ node: target, action: 'off' }, { timeoutMs: 90_000 });
    expect(given()).toMatch(new RegExp(`^${other} action=off .*password=HiddenFence`, 'm'));
  });

  test('no output and no file has a secret, except for inline ones in the store and the versions', () => {
    for (const line of [
      'audit --json',
      'history --all',
      'status --json',
      'configure versions',
      'configure diff 3',
    ])
      done(`holdfast ${line}`);
    done(`script -qec 'holdfast configure show' /dev/null`);
    done(
      `holdfast report ${at('report')} && mkdir ${at('out')} && tar -C ${at('out')} -xzf ${at('report.tar.gz')}`,
    );
    expect(printed).toContain('MODE=(hidden) API_KEY=(hidden)');
    expect(printed.match(INLINE)).toBeNull();
    expect(done('holdfast configure show')).toContain('vault=InlineXml');
    expect(printed.match(BY_REFERENCE)).toBeNull();
    const files = [at('out'), ...daemons.map(({ folder }) => folder)].flatMap((root) =>
      readdirSync(root, { recursive: true, withFileTypes: true })
        .filter((each) => each.isFile())
        .map(({ parentPath, name }) => join(parentPath, name)),
    );
    const leaks = files.flatMap((file) => {
      const bytes = existsSync(file) ? readFileSync(file) : Buffer.alloc(0);
      const text = (file.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString('latin1');
      const isRestorable = /\/store\/|\/versions-/.test(file);
      const found = [...(text.match(BY_REFERENCE) ?? []), ...((!isRestorable && text.match(INLINE)) || [])];
      return [...new Set(found)].map((secret) => `${file}: ${secret}`);
    });
    expect(leaks).toEqual([]);
    expect(readFileSync(daemons[0]!.logFile, 'utf8')).toMatch(/"agent-output".*given \*{6}/);
  });
});
