// @module-tag system

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createHostExecutor, type HostExecutor } from '@holdfast/executor';
import { EMPTY_REVISIONED_CONFIGURATION } from '@holdfast/model';
import type { FenceResult, FenceRun } from '@holdfast/ports';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { AgentCommandServer } from '../../src/agent-commands/agent-command-server.ts';

/** Runs the unchanged agent with the /run of the node in the file `host`, where the agent keeps that node's key. */
const AGENT = `#!/bin/sh
cd "$(dirname "$0")"
run=$PWD/run-$(cat host)
mkdir -p "$run"
exec unshare --mount sh -c 'mount --no-mtab --bind "$0" /run && exec /usr/sbin/fence_scsi "$@"' "$run" "$@"
`;

/** A disk that keeps each node's registration in a file `key-NODE`, and its reservation in `reserved`. */
const SG_PERSIST = `#!/bin/sh
cd "$(dirname "$0")"
case "$*" in
  *' -I -S '*) echo "$5" > "key-$(cat host)" ;;
  *' -R '*) echo "$7" > reserved ;;
  *' -A '*) grep -qx "$7" "key-$(cat host)" && rm $(grep -lx "$9" key-*) && echo "$7" > reserved ;;
  *' -r '*) [ ! -e reserved ] || echo "  Key=0x$(cat reserved) " ;;
  *' -k '*) cat key-* 2> /dev/null | sed 's/^/  0x/' ;;
esac
`;

const canRun = existsSync('/usr/sbin/fence_scsi') && spawnSync('unshare', ['--mount', 'true']).status === 0;

describe.skipIf(!canRun)('fence_scsi', () => {
  let directory = '';
  let members: string[] = [];
  let server: AgentCommandServer;
  let executor: HostExecutor;
  let onResult: (result: FenceResult) => void;
  let runId = 0;
  const at = (name: string) => join(directory, name);

  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'fence-scsi-'));
    members = ['n1', 'n2', 'n3'];
    writeFileSync(at('fence_scsi'), AGENT, { mode: 0o755 });
    writeFileSync(at('sg_persist'), SG_PERSIST, { mode: 0o755 });
    // The agent requires a block device, but does not open it. No driver has these numbers.
    execFileSync('mknod', [at('disk'), 'b', '0', '1']);
    server = new AgentCommandServer({
      folder: at('commands'),
      socket: at('socket'),
      cluster: {
        self: 'n1',
        name: 'shop',
        nodes: () => members.map((name) => ({ name, online: true })),
        configuration: () => EMPTY_REVISIONED_CONFIGURATION,
        attributesOf: () => ({}),
        // Fencing must not depend on a leader.
        status: () => new Promise(() => undefined),
        request: () => new Promise(() => undefined),
      },
    });
    server.start();
    executor = createHostExecutor({
      logger: { log: () => {} },
      fenceDirectories: [directory],
      commandDirectory: at('commands'),
      environment: { HOLDFAST_SOCKET: at('socket') },
    });
    await executor.fenceRunner.start((result) => onResult(result));
  });

  afterEach(async () => {
    await executor.fenceRunner.stop();
    server.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  async function run(
    host: string,
    action: string,
    target: string,
    more: Partial<FenceRun> = {},
  ): Promise<void> {
    writeFileSync(at('host'), host);
    const tools = { sg_persist_path: at('sg_persist'), sg_turs_path: '/bin/true' };
    const parameters = { devices: at('disk'), ...tools, ...more.parameters };
    const result = await new Promise<FenceResult>((resolve) => {
      onResult = resolve;
      const call = { runId: ++runId, agent: 'fence_scsi', action, target, timeoutMs: 60_000 };
      executor.fenceRunner.run({ ...call, ...more, parameters });
    });
    expect([result.rcCode, result.reason]).toEqual([0, undefined]);
  }

  function keys(): Record<string, string> {
    const files = readdirSync(directory).filter((name) => name.startsWith('key-'));
    return Object.fromEntries(files.map((name) => [name.slice(4), readFileSync(at(name), 'utf8').trim()]));
  }

  test('removes only the key of its target after other nodes have joined and left', async () => {
    for (const name of members) await run(name, 'on', name);
    const { n1, n2, n3 } = keys();
    // A different value here would make an upgraded node miss the keys that are on the disks.
    expect(n1).toBe('fb5435319296');
    expect(new Set([n1, n2, n3]).size).toBe(3);
    members = ['n3', 'a0', 'n20', 'n2'];
    await run('n3', 'off', 'n2');
    expect(keys()).toEqual({ n1, n3 });
  });

  test('removes a key from the time of Corosync by the value that the import writes to the host map', async () => {
    const lines =
      'totem.cluster_name (str) = shop\nnodelist.node.0.name (str) = n2\nnodelist.node.1.name (str) = n1';
    writeFileSync(at('cmapctl'), `#!/bin/sh\necho '${lines}' | grep "^$1"\n`, { mode: 0o755 });
    for (const name of ['n1', 'n2'])
      await run(name, 'on', name, { parameters: { corosync_cmap_path: at('cmapctl') } });
    expect(keys()).toEqual({ n1: 'fb540001', n2: 'fb540000' });
    await run('n1', 'off', 'fb540000', { targetArgument: 'key', nodeName: 'n2' });
    expect(keys()).toEqual({ n1: 'fb540001' });
  });
});
