// @module-tag soak

import type { ChildProcess } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { startWebClient, WEB_SERVER } from '../../harness/clients/web-traffic.ts';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { pause, until } from '../../harness/timing.ts';

const reason =
  namespacesSkipReason() ??
  (existsSync('/usr/sbin/haproxy') ? undefined : 'haproxy is not installed') ??
  (existsSync('/usr/lib/ocf/resource.d/pacemaker/Stateful') ? undefined : 'pacemaker is not installed');
if (reason) console.warn(`HAProxy before a cluster: skipped, ${reason}`);

const servers = (check: string) =>
  [1, 2, 3].map((index) => `  server m${index} ${addressOf('public', index)}:8000 check ${check}`).join('\n');

/** `retries` and `redispatch` are the usual settings in front of servers that may stop. */
const haproxy = (socket: string) => `
global
  stats socket ${socket} level admin
defaults
  mode http
  timeout connect 1s
  timeout client 10s
  timeout server 10s
  retries 3
  option redispatch
  default-server inter 300ms fall 1 rise 1
listen web
  bind 127.0.0.1:8080
${servers('agent-check agent-port 8008 agent-inter 200ms agent-send "web\\n"')}
listen db
  bind 127.0.0.1:8081
  option httpchk GET /primary
${servers('port 8008')}
`;

/**
 * A web server that keeps serving for a second after SIGTERM, because the cluster stops a service without waiting for
 * load balancers. Exiting at once would sometimes cut off an accepted request.
 */
const GRACEFUL_SERVER = `
import os, signal, threading
signal.signal(signal.SIGTERM, lambda *_: threading.Timer(1, os._exit, [0]).start())
${WEB_SERVER}`;

const CONFIGURATION = (directory: string) => `
primitive web ocf:holdfast:service params command="exec python3 ${directory}/web.py" ready_tcp=127.0.0.1:8000 \
  op monitor interval=5s timeout=20s
clone webs web
primitive db ocf:pacemaker:Stateful op monitor interval=5s timeout=20s op monitor role=Promoted interval=6s timeout=20s
clone dbs db meta promotable=true notify=true
`;

describe.skipIf(reason)('HAProxy with health checks against the daemons', () => {
  const cluster = new NamespaceCluster();
  const answers: string[] = [];
  const started: ChildProcess[] = [];
  const socket = () => join(cluster.directory, 'haproxy.sock');

  /** Returns one column of HAProxy's statistics for each server of a backend. */
  async function column(backend: string, name: string): Promise<Record<string, string>> {
    const connection = connect(socket());
    connection.write('show stat\n');
    const [head = '', ...rows] = (await text(connection)).replace(/^# /, '').trim().split('\n');
    const at = head.split(',').indexOf(name);
    const servers = rows
      .map((row) => row.split(','))
      .filter(([of, server]) => of === backend && /^m\d$/.test(server!));
    return Object.fromEntries(servers.map((row) => [row[1], row[at]!]));
  }

  const untilStates = (backend: string, wanted: Readonly<Record<string, RegExp>>) =>
    until(`${backend} to be ${JSON.stringify(Object.keys(wanted))}`, 30_000, async () => {
      const states = await column(backend, 'status');
      if (Object.entries(wanted).every(([name, state]) => state.test(states[name] ?? ''))) return states;
      throw new Error(JSON.stringify(states));
    });

  const promoted = () =>
    until('a promoted instance', 60_000, async () => {
      const instances = (await cluster.status()).resources.find(({ id }) => id === 'db')?.copies ?? [];
      return instances.find(({ role }) => role === 'Promoted')?.node;
    });

  beforeAll(async () => {
    await cluster.open(3, { balancers: '0.0.0.0' });
    writeFileSync(join(cluster.directory, 'web.py'), GRACEFUL_SERVER);
    await cluster.configure(`${baseConfiguration(cluster)}${CONFIGURATION(cluster.directory)}`);
    // HAProxy shows every server as UP until its first check, even if the server is not running.
    await cluster.settled();
    writeFileSync(join(cluster.directory, 'haproxy.cfg'), haproxy(socket()));
    const arguments_ = ['-db', '-f', join(cluster.directory, 'haproxy.cfg')];
    started.push(cluster.network.followClient('haproxy', arguments_, () => undefined));
    await until('HAProxy', 10_000, () => existsSync(socket()));
  });

  afterAll(async () => {
    for (const child of started) child.kill('SIGKILL');
    await cluster.close();
  });

  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(answers.slice(-20), cluster.logs());
  });

  test('drains a node in standby without a failed request, and uses it again when it is online', async () => {
    await untilStates('web', { m1: /^UP/, m2: /^UP/, m3: /^UP/ });
    started.push(startWebClient(cluster.network, 'http://127.0.0.1:8080/', answers));
    await until('answers of all', 20_000, () => cluster.machines.every(({ name }) => answers.includes(name)));
    const before = answers.length;
    const cli = (command: string) => cluster.machine('m1').holdfast(command);
    await cli('node standby m2');
    await untilStates('web', { m1: /^UP/, m2: /^(DOWN|DRAIN)/, m3: /^UP/ });
    // The response to a request in flight may still come from m2.
    const since = answers.length + 1;
    await pause(1000);
    expect(answers.slice(since)).not.toContain('m2');
    await cli('node online m2');
    await untilStates('web', { m2: /^UP/ });
    await until('answers of m2 again', 20_000, () => answers.slice(since).includes('m2'));
    expect(answers.slice(before).filter((line) => line.startsWith('failed'))).toEqual([]);
  });

  test('routes to the primary only, also after a failover', async () => {
    const first = await promoted();
    const others = ['m1', 'm2', 'm3'].filter((name) => name !== first);
    await untilStates('db', { [first]: /^UP/, [others[0]!]: /^DOWN/, [others[1]!]: /^DOWN/ });
    await cluster.powerOff(cluster.machine(first));
    const next = await until('another one', 60_000, async () => {
      const now = await promoted();
      return now !== first && now;
    });
    await untilStates('db', { [first]: /^DOWN/, [next]: /^UP/ });
  });
});
