import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '../namespaces/machine.ts';
import { bmcParameters } from '../rack/bmc.ts';
import { VIRTUAL_IP } from '../rack/rack.ts';
import { pause } from '../timing.ts';
import { installPacemaker, mountPacemaker, START_COROSYNC, START_PACEMAKER } from './pacemaker-host.ts';
import { cibOf, corosyncConf } from './pacemaker-machines.ts';
import { dummyIds, ResourceCluster } from './product-cluster.ts';

/** The path of Corosync's log inside a host. */
export const COROSYNC_LOG = '/var/log/corosync/corosync.log';

const STOP = `
for daemon in pacemakerd corosync; do
  kill $(pidof $daemon)
  while pidof $daemon > /dev/null; do sleep 0.2; done
done`;

function primitive(id: string, agent: string, interval: string, params: Record<string, string> = {}): string {
  const pairs = Object.entries(params).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  const attributes = pairs.length
    ? `<instance_attributes id="${id}-a">${pairs.join('')}</instance_attributes>`
    : '';
  const monitor = `<op id="${id}-mon" name="monitor" interval="${interval}" timeout="20s"/>`;
  return `<primitive id="${id}" ${agent}>${attributes}<operations>${monitor}</operations></primitive>`;
}

function dummies(ids: readonly string[], interval = '10s'): string {
  return ids.map((id) => primitive(id, 'class="ocf" provider="pacemaker" type="Dummy"', interval)).join('');
}

/** Pacemaker on Corosync, which has the detection timeout as its token timeout and does not encrypt. */
export class PacemakerCluster extends ResourceCluster {
  #preferred: Machine | undefined;

  override launch(node: Machine): Promise<void> {
    const { corosyncOnly } = this.setup.pacemaker ?? {};
    return this.runWrapped(node, START_COROSYNC + (corosyncOnly ? '' : START_PACEMAKER));
  }

  override async stop(node: Machine): Promise<void> {
    await node.script(STOP);
  }

  override async killDaemon(node: Machine): Promise<void> {
    await node.script('kill -KILL $(pidof corosync)');
  }

  override write(node: Machine, value: string): Promise<unknown> {
    return node.exec('crm_attribute', '-t', 'rsc_defaults', '-n', 'bench-value', '-v', value);
  }

  override addDummies(ids: readonly string[], monitorInterval?: string): Promise<void> {
    return this.#replace('resources', this.#resources() + dummies(ids, monitorInterval));
  }

  override removeDummies(): Promise<void> {
    return this.#replace('resources', this.#resources());
  }

  override runTools(node: Machine, script: string): Promise<string> {
    return node.script(script);
  }

  override statusCommand(): string {
    return 'crm_mon -1';
  }

  protected override async install(): Promise<void> {
    const { nodes, detectionMs, links = ['link0'], fencing, unthrottled, pacemaker } = this.setup;
    const cleartext = { crypto_cipher: 'none', crypto_hash: 'none' };
    const corosync = corosyncConf(nodes, {
      links,
      totem: {
        cluster_name: 'bench',
        transport: 'knet',
        ...(detectionMs && { token: detectionMs }),
        ...cleartext,
        ...pacemaker?.totem,
      },
      quorum: nodes === 2 ? { two_node: 1 } : {},
      logging: {
        to_syslog: 'no',
        to_stderr: 'no',
        to_logfile: 'yes',
        logfile: COROSYNC_LOG,
        timestamp: 'hires',
      },
    });
    const properties = {
      'stonith-enabled': String(Boolean(fencing)),
      'no-quorum-policy': 'stop',
      ...(unthrottled && { 'load-threshold': '10000%', 'node-action-limit': '100' }),
      ...pacemaker?.properties,
    };
    const cib = cibOf(nodes, this.#resources(), '', { properties, defaults: '' });
    for (const node of this.machines) await installPacemaker(node, corosync, cib);
  }

  protected override prepare(node: Machine): Promise<void> {
    return mountPacemaker(node);
  }

  /** Corosync alone has no leader. The node with the lowest ID is the representative of its ring. */
  protected override async idleLeader(mayLackNodes = false): Promise<Machine | undefined> {
    const node = this.firstRunning;
    // Each check starts up to three programs, which must not take the CPU from the cluster.
    await pause(150);
    if (this.setup.pacemaker?.corosyncOnly) {
      const votes = /Total votes: +(\d+)/.exec(await node.exec('corosync-quorumtool', '-s'))?.[1];
      return Number(votes) === this.setup.nodes ? node : undefined;
    }
    const status = await node.exec('crm_mon', '-1', '--output-as=xml');
    const online = status.match(/<node name="\S+" id="\d+" online="true"/g) ?? [];
    const lacksNodes = online.length < this.setup.nodes || status.includes('pending="true"');
    if (lacksNodes && !mayLackNodes) return undefined;
    const leader = this.machine(/\bm\d+\b/.exec(await node.exec('crmadmin', '-D'))?.[0] ?? '');
    return (await node.script('crmadmin -S "$0" 2>&1', leader.name)).includes('S_IDLE') ? leader : undefined;
  }

  protected override async prefer(node: Machine): Promise<void> {
    const location = `<rsc_location id="prefer-${node.name}" rsc-pattern="^vip" node="${node.name}" score="100"/>`;
    if (this.#preferred !== node) await this.#replace('constraints', location);
    this.#preferred = node;
  }

  #resources(): string {
    const { vip, fencing, moreAddresses = [] } = this.setup;
    const agent = 'class="ocf" provider="heartbeat" type="IPaddr2"';
    const addresses = [VIRTUAL_IP, ...moreAddresses].map((ip, at) =>
      primitive(`vip${at || ''}`, agent, '10s', { ip, cidr_netmask: '24' }),
    );
    const others = dummies(dummyIds(this.setup.dummies)) + (fencing ? this.#fenceDevices() : '');
    return (vip === 'none' ? '' : addresses.join('')) + others;
  }

  /** Two nodes have a device each, one with a delay, so that they do not fence each other at the same time. */
  #fenceDevices(): string {
    if (this.setup.fencing === 'ipmi')
      return this.machines
        .map(({ name }, at) =>
          primitive(`fence-${name}`, 'class="stonith" type="fence_ipmilan"', '60s', {
            pcmk_host_list: name,
            ...bmcParameters(at + 1),
            ...(this.setup.nodes === 2 && name === 'm2' && { pcmk_delay_base: '5s' }),
          }),
        )
        .join('');
    const device = (id: string, hosts: string, more = {}) =>
      primitive(id, 'class="stonith" type="fence_rack"', '60s', {
        socket: this.powerSocket,
        pcmk_host_list: hosts,
        pcmk_host_check: 'static-list',
        ...more,
      }).replace(
        '<operations>',
        // Pacemaker ignores this, and an import needs it.
        `<meta_attributes id="${id}-meta"><nvpair id="${id}-kind" name="provides" value="power"/></meta_attributes>$&`,
      );
    if (this.setup.nodes === 2)
      return device('fence-m1', 'm1', { pcmk_delay_base: '5s' }) + device('fence-m2', 'm2');
    return device('fence', this.machines.map(({ name }) => name).join(' '));
  }

  async #replace(scope: 'resources' | 'constraints', xml: string): Promise<void> {
    const file = join(this.directory, 'change.xml');
    writeFileSync(file, `<${scope}>${xml}</${scope}>`);
    await this.firstRunning.exec('cibadmin', '--replace', '-o', scope, '--xml-file', file);
  }
}
