import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeInitialDefaults } from '../../../packages/libraries/admin/src/index.ts';
import { loadConfiguration } from '../../../packages/programs/lab/src/load-configuration.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { HoldfastCluster } from '../../harness/products/holdfast-cluster.ts';
import { KeepalivedCluster } from '../../harness/products/keepalived-cluster.ts';
import type { ProductCluster, Setup } from '../../harness/products/product-cluster.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';

/** Two nodes without a fence device. Both run nginx, and the virtual IP prefers the first. */
export interface Pair extends ProductCluster {
  /** Whether keepalived advertises on the cluster link after the next boot. Holdfast always uses that link. */
  usesClusterLink?: boolean;
  killDaemon(node: Machine): Promise<void>;
}

/** The interval at which both products check nginx, in seconds. */
export const CHECK_SECONDS = 1;
export const NGINX_PID_FILE = '/run/nginx.pid';

const NGINX = 'nginx -e /dev/null -c /srv/nginx.conf';
const NGINX_CONFIGURATION = `pid ${NGINX_PID_FILE};
events {}
http {
  access_log off;
  server {
    listen 80;
    return 200 ok;
  }
}
`;

function setupOf(detectionMs: number): Setup {
  return { nodes: 2, detectionMs, vip: 'none', dummies: 0, fencing: false };
}

/** Kills a process and its children at one instant, so that none of them can react to the end of another. */
export async function killWithChildren(node: Machine, pidFile: string): Promise<void> {
  const script =
    'p=$(cat "$0") && all="$p $(cat /proc/$p/task/$p/children)" && kill -STOP $all && kill -KILL $all';
  await node.script(script, pidFile);
}

class HoldfastPair extends HoldfastCluster implements Pair {
  protected override async prepare(node: Machine): Promise<void> {
    await super.prepare(node);
    writeFileSync(join(node.disk, 'nginx.conf'), NGINX_CONFIGURATION);
  }

  protected override async form(): Promise<void> {
    await super.form();
    const { client, name } = this.firstRunning;
    await writeInitialDefaults(client);
    const configuration = `primitive vip ocf:holdfast:vip params ip=${VIRTUAL_IP} op monitor interval=10s \
meta guarantee=availability
primitive nginx ocf:holdfast:service params command="exec ${NGINX} -g 'daemon off;'" ready_tcp=127.0.0.1:80 \
op monitor interval=${CHECK_SECONDS}s
clone web nginx meta guarantee=availability
colocation vip-with-web inf: vip web
location prefer-vip vip 100: ${name}`;
    await loadConfiguration(client, configuration, 'pair');
  }
}

class KeepalivedPair extends KeepalivedCluster implements Pair {
  usesClusterLink = false;

  killDaemon(node: Machine): Promise<void> {
    return killWithChildren(node, '/run/keepalived.pid');
  }

  override async launch(node: Machine): Promise<void> {
    await node.script(NGINX);
    await super.launch(node);
  }

  protected override async prepare(node: Machine): Promise<void> {
    writeFileSync(join(node.disk, 'nginx.conf'), NGINX_CONFIGURATION);
    this.configure(node, {
      advertisesOn: this.usesClusterLink ? 'eth0' : 'eth2',
      check: { command: '/usr/bin/pgrep -x nginx', seconds: CHECK_SECONDS },
    });
  }
}

export const PAIRS = {
  holdfast: (detectionMs: number): Pair => new HoldfastPair(setupOf(detectionMs)),
  keepalived: (detectionMs: number): Pair => new KeepalivedPair(setupOf(detectionMs)),
};
