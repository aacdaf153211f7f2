import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { createMachines } from '../../harness/namespaces/create-machines.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { FENCE_AGENTS, ROOT } from '../../harness/paths.ts';
import { run } from '../../harness/run-command.ts';
import { withTiming } from '../../harness/timing.ts';

const BUNDLE = join(ROOT, 'packages/cli/dist/bundle');
const TOOLS = ['cibadmin', 'crm_attribute', 'crm_diff', 'crm_mon', 'crm_resource', 'crm_shadow'];

/** Some scripts call these programs by their paths. */
const COVER_SHELLS = `for name in crm pcs; do
  printf '#!/bin/sh\\nexec ${BUNDLE}/%s "$@"\\n' $name > /run/$name; chmod +x /run/$name
  [ ! -e /usr/sbin/$name ] || mount --bind /run/$name /usr/sbin/$name
done`;

/** The hosts pcmk-1, pcmk-2 ..., each with a private /etc and with Holdfast's programs in place of Pacemaker's. */
export class ScriptedHosts extends NamespaceCluster {
  /** @param prepare a script that each host runs when it boots */
  async start(count: number, prepare = ''): Promise<void> {
    mkdirSync(join(this.directory, 'bin'));
    for (const tool of TOOLS) symlinkSync(join(BUNDLE, 'cluster-tool'), join(this.directory, 'bin', tool));
    this.equip = async (machine) => {
      await machine.script(
        `set -e; cp -a /etc /run/etc; mount --bind /run/etc /etc\n${COVER_SHELLS}\n${prepare}`,
      );
    };
    const settings = withTiming({ fenceAgentDirs: [FENCE_AGENTS, join(this.directory, 'fence-agents')] });
    mkdirSync(join(this.directory, 'fence-agents'));
    symlinkSync('/usr/sbin/fence_ipmilan', join(this.directory, 'fence-agents/fence_ipmilan'));
    this.machines.push(...createMachines(this.directory, count, { settings }, undefined, 'pcmk-'));
    await this.open(0);
  }

  /** Runs a script until a command fails, and returns both outputs. @throws Error with that output */
  type(script: string, host = 'pcmk-1'): Promise<string> {
    const { pid, socket } = this.machine(host);
    const path = `${this.directory}/bin:${BUNDLE}:${process.env.PATH}`;
    const environment = [
      `HOLDFAST_SOCKET=${socket}`,
      `PATH=${path}`,
      'CIB_shadow_dir=/srv',
      'LC_ALL=C.UTF-8',
    ];
    const shell = ['env', ...environment, 'sh', '-ec', `exec 2>&1 </dev/null; cd /srv\n${script}`];
    return run('nsenter', ['-t', String(pid), '-n', '-m', '-p', '-u', '-i', ...shell], 240_000);
  }
}
