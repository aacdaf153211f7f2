import type { FenceRun } from '@holdfast/ports';
import { CrmCluster } from './crm-cluster.ts';
import type { InMemoryHost } from './in-memory-host.ts';
import type { TimelessInput } from './in-memory-world.ts';

const ACTIONS = ['on', 'off', 'reboot', 'status', 'monitor']
  .map((name) => `<action name="${name}"/>`)
  .join('');
const PORT = '<parameter name="port"><content type="string"/></parameter>';
const METADATA = `<resource-agent name="fence_power"><parameters>${PORT}</parameters><actions>${ACTIONS}</actions></resource-agent>`;
const QUERY_MS = 150;
const PROBE_MS = 250;
const BOOT_MS = 3000;

/** Returns the definition of a device that can fence every node of a `PowerCluster`. */
export function powerDevice(more = '', id = 'power'): string {
  return `primitive ${id} stonith:fence_power meta provides=power params ip=bmc pcmk_host_list="n1 n2 n3" ${more}`;
}

/** A cluster whose fence device knows the power state of each host, and carries out every order that it accepts. */
export class PowerCluster extends CrmCluster {
  /** The time that the device needs to switch a running host off. Milliseconds. */
  offMs = 1000;
  /** The time that the device needs to report the power state. Milliseconds. */
  statusMs = QUERY_MS;
  /** The nodes that have asked for a power state so far, once for each query. */
  readonly queries: string[] = [];
  /** The orders so far, in the form `n1 off n2`. */
  readonly orders: string[] = [];
  readonly off = new Set<string>();
  /** Hosts that cannot be switched on. */
  readonly dead = new Set<string>();
  /** Hosts that can reach neither the device nor the other host's probe. */
  readonly unplugged = new Set<string>();
  /** Hosts for which the device refuses orders. */
  readonly refused = new Set<string>();

  constructor(text: string, nodes: readonly string[] = ['n1', 'n2']) {
    super('rsc_defaults resource-stickiness=100', nodes);
    this.hasOwnDevice = true;
    this.onOutput = (host, output) => {
      if (output.kind === 'runFence') this.#run(host, output.run);
      if (output.kind !== 'probePeer') return;
      const peer = host.name === 'n1' ? 'n2' : 'n1';
      const isSilent = this.off.has(peer) || this.unplugged.has(peer) || this.unplugged.has(host.name);
      this.#reply(host, PROBE_MS, {
        kind: 'peerProbed',
        token: output.token,
        finding: isSilent ? 'silent' : 'present',
      });
    };
    this.load(text, 12_000);
  }

  losePower(name: string): void {
    this.off.add(name);
    this.kill(name, true);
  }

  /** Freezes a host's kernel: it is silent on every network, but has power. */
  hang(name: string): void {
    this.unplugged.add(name);
    this.pause(name);
  }

  #run(host: InMemoryHost, { runId, action, target = '', timeoutMs }: FenceRun): void {
    const finish = (afterMs: number, rcCode: number, output = '') => {
      const timedOut = afterMs >= timeoutMs;
      const execTimeMs = Math.min(afterMs, timeoutMs);
      const result = {
        runId,
        timedOut,
        execTimeMs,
        output,
        ...(timedOut ? { reason: 'timed out' } : { rcCode }),
      };
      this.#reply(host, execTimeMs, { kind: 'fenceResult', result });
    };
    const isOrder = ['on', 'off', 'reboot'].includes(action);
    if (action === 'metadata') finish(1, 0, METADATA);
    else if (this.unplugged.has(host.name) || (isOrder && this.refused.has(target))) finish(QUERY_MS, 1);
    else if (action === 'status') {
      this.queries.push(host.name);
      finish(this.statusMs, this.off.has(target) ? 2 : 0);
    } else if (!isOrder) finish(QUERY_MS, 0);
    else {
      this.orders.push(`${host.name} ${action} ${target}`);
      const tookMs = action === 'on' || this.off.has(target) ? QUERY_MS : this.offMs;
      this.after(tookMs, () => this.#switch(target, action));
      finish(action !== 'off' && this.dead.has(target) ? timeoutMs : tookMs, 0);
    }
  }

  #switch(target: string, action: string): void {
    if (action !== 'on' && !this.off.has(target)) this.losePower(target);
    if (action === 'off' || this.dead.has(target) || !this.off.delete(target)) return;
    this.unplugged.delete(target);
    this.after(BOOT_MS, () => this.off.has(target) || this.boot(target));
  }

  #reply(host: InMemoryHost, afterMs: number, input: TimelessInput): void {
    const { generation } = host;
    this.after(afterMs, () => host.generation === generation && !host.paused && this.feed(host, input));
  }
}
