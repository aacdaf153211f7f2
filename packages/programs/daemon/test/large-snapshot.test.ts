// @module-tag system

import { monitorEventLoopDelay } from 'node:perf_hooks';
import { bootstrapState, Consensus, emptyState, type Message, makeNodes, voter } from '@holdfast/consensus';
import { decodePeerEnvelope } from '@holdfast/node';
import type { TransportPeer } from '@holdfast/ports';
import { encodeEnvelope } from '@holdfast/protocol';
import { generateIdentity, Libp2pTransport } from '@holdfast/transport';
import { afterAll, expect, test } from 'vitest';

const CLUSTER = 'cccccccc-0000-4000-8000-000000000001';
const HEARTBEAT_MS = 200;
const DETECTION_MS = 1000;
/** A generous timeout: without packet loss, the 20 MB transfer takes two to three seconds. */
const LIMIT_MS = 60_000;

/** Returns about `chars` characters of JSON that resemble the resources in a snapshot. */
function largeState(chars: number): string {
  const resources: string[] = [];
  for (let size = 0, at = 0; size < chars; at++) {
    const pairs = [{ id: `web-${at}-ip`, name: 'ip', value: `10.0.${at >> 8}.${at & 255}` }];
    const one = {
      kind: 'primitive',
      id: `web-${at}`,
      class: 'ocf',
      provider: 'heartbeat',
      type: 'IPaddr2',
      pairs,
    };
    resources.push(JSON.stringify(one));
    size += resources.at(-1)!.length + 1;
  }
  return `[${resources.join()}]`;
}

/** A Raft core on a real transport. Disk writes complete immediately. */
class Host {
  readonly name: string;
  readonly core: Consensus;
  readonly heartbeatsMs: number[] = [];
  /** Bytes received before the first heartbeat, and after each heartbeat. */
  readonly bytesBetween = [0];
  readonly transport: Libp2pTransport;
  largestFrame = 0;
  installed: string | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(core: Consensus, transport: Libp2pTransport) {
    this.name = core.self;
    this.core = core;
    this.transport = transport;
  }

  async start(): Promise<TransportPeer> {
    await this.transport.start({
      onMessage: (from, _link, bytes) => this.#take(from, bytes),
      onRequest: () => Promise.reject(new Error('nobody asks')),
      onGossip: () => undefined,
      onLinkChange: () => undefined,
    });
    this.#timer = setInterval(() => {
      this.core.tick(performance.now());
      this.settle();
    }, HEARTBEAT_MS / 10);
    return {
      name: this.name,
      peerId: this.transport.peerId,
      addresses: this.transport.listenAddresses(),
      role: 'member',
    };
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.transport.stop();
  }

  settle(): void {
    while (this.core.hasOutputs()) {
      const { messages, persist, install } = this.core.takeOutputs();
      for (const { to, message } of messages) this.#send(to, message);
      if (install) this.installed = install.data;
      if (persist) this.core.persisted(persist.token, performance.now());
    }
  }

  #send(to: string, message: Message): void {
    const bytes = encodeEnvelope({
      cluster: CLUSTER,
      incarnation: 1,
      life: 'a',
      parts: [{ kind: 'consensus', body: message }],
    });
    this.largestFrame = Math.max(this.largestFrame, bytes.length);
    this.transport.send(to, bytes);
  }

  #take(from: string, bytes: Uint8Array): void {
    this.bytesBetween[this.bytesBetween.length - 1]! += bytes.length;
    for (const { body } of decodePeerEnvelope(bytes, CLUSTER).parts as readonly { body: unknown }[]) {
      const message = body as Message;
      if (message.type === 'heartbeat') {
        this.heartbeatsMs.push(performance.now());
        this.bytesBetween.push(0);
      }
      this.core.receive(from, message, performance.now());
    }
    this.settle();
  }
}

const hosts: Host[] = [];
afterAll(() => Promise.all(hosts.map((host) => host.stop())));

async function twoHosts(): Promise<{ leader: Host; newcomer: Host }> {
  const options = { heartbeatIntervalMs: HEARTBEAT_MS, electionTimeoutMinMs: DETECTION_MS };
  const state = bootstrapState(makeNodes([voter('a')], ['b']));
  const nowMs = performance.now();
  const cores = [
    new Consensus({ ...options, self: 'a' }, state, () => 0.5, nowMs),
    new Consensus({ ...options, self: 'b' }, emptyState(), () => 0.5, nowMs),
  ];
  for (const core of cores) {
    const identity = await generateIdentity();
    hosts.push(new Host(core, new Libp2pTransport({ identity, listen: ['127.0.0.1:0'], topics: [] })));
  }
  return { leader: hosts[0]!, newcomer: hosts[1]! };
}

test('a 20 MB snapshot reaches a new member without delaying heartbeats', async () => {
  const { leader, newcomer } = await twoHosts();
  const data = largeState(20_000_000);
  const peers = [await leader.start(), await newcomer.start()];
  await expect.poll(() => leader.core.hasCommittedOwnTerm).toBe(true);
  leader.core.compact(leader.core.commitIndex, data, 0);
  leader.settle();
  const delay = monitorEventLoopDelay({ resolution: 5 });
  for (const host of hosts) host.transport.setPeers(peers);
  await expect.poll(() => newcomer.heartbeatsMs.length, { timeout: 10_000, interval: 5 }).toBeGreaterThan(0);
  const startMs = performance.now();
  delay.enable();
  await expect.poll(() => newcomer.installed !== undefined, { timeout: LIMIT_MS, interval: 20 }).toBe(true);
  const tookMs = performance.now() - startMs;
  delay.disable();
  await expect.poll(() => newcomer.heartbeatsMs.at(-1)! - startMs > tookMs).toBe(true);
  const gaps = newcomer.heartbeatsMs.map((atMs, at) => atMs - (newcomer.heartbeatsMs[at - 1] ?? atMs));
  const largestGapMs = Math.max(...gaps);
  console.log(
    `20 MB in ${Math.round(tookMs)} ms; largest frame ${leader.largestFrame} bytes; longest wait for a heartbeat ` +
      `${Math.round(largestGapMs)} ms; event loop of both members together: longest delay ${Math.round(delay.max / 1e6)} ms`,
  );
  expect(newcomer.installed).toBe(data);
  expect(leader.largestFrame).toBeLessThan(400 * 1024);
  // A late heartbeat counts as delayed by the snapshot only if much of it arrived first. Otherwise the host was busy.
  const heldUp = gaps.filter(
    (gapMs, at) => gapMs >= DETECTION_MS && newcomer.bytesBetween[at]! > data.length / 4,
  );
  expect(heldUp).toEqual([]);
}, 120_000);
