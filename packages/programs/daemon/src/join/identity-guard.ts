import { readBootId } from '@holdfast/linux';
import { EMPTY_CONFIGURATION, HoldfastError, mentionsGuarantee } from '@holdfast/model';
import { type ClusterNode, hasBootedSince } from '@holdfast/node';
import type { TransportPeer } from '@holdfast/ports';
import { STANDING_PROTOCOL } from '@holdfast/protocol';
import type { NodeRuntimeOptions } from '../lifecycle/runtime-options.ts';
import { identityWitnesses, linkedPeers } from '../peers/node-reach.ts';
import { encodeJson } from '../peers/peer-json.ts';
import type { PeerNetwork } from '../peers/peer-network.ts';
import { HardwareRecord } from './hardware-record.ts';
import { identityStatusOf, ReplacementWatch, refuseDuplicateIdentity } from './identity-check.ts';

/** A busy node must not count as stopped before a forced recovery. The client waits at least twice as long. */
const UNLINKED_TIMEOUT_MS = 5000;

export interface IdentityGuardParts {
  readonly core: ClusterNode;
  readonly network: PeerNetwork;
  /** Called if another host has replaced this node, or if the node was removed. */
  readonly onReplaced: (error: HoldfastError) => void;
}

/** Asks the other nodes whether this daemon may use its identity, and answers the same question for them. */
export class IdentityGuard {
  readonly #options: NodeRuntimeOptions;
  readonly #parts: IdentityGuardParts;
  readonly #facts: { readonly name: string; readonly stateDir: string };
  readonly #watch: ReplacementWatch;

  constructor(options: NodeRuntimeOptions, parts: IdentityGuardParts) {
    const { core, network, onReplaced } = parts;
    this.#options = options;
    this.#parts = parts;
    this.#facts = { name: options.first.name, stateDir: options.paths.root };
    this.#watch = new ReplacementWatch({
      ...this.#facts,
      knowsLeader: () => core.inspect().leader !== null,
      ask: async () => {
        // A peer that keeps a link to this node still accepts its identity, and each query costs a handshake.
        const linked = linkedPeers(network.links());
        const others = identityWitnesses(network.otherNodes()).filter(({ name }) => !linked.includes(name));
        return others.length > 0 ? this.#query(others) : [];
      },
      mayActAlone: () => mentionsGuarantee(core.configuration()?.configuration ?? EMPTY_CONFIGURATION),
      onReplaced,
    });
    network.services.offerBytes(STANDING_PROTOCOL, async (_, from) =>
      encodeJson(identityStatusOf(network.peer(from), network.connections())),
    );
  }

  start(): void {
    this.#watch.start();
  }

  stop(): void {
    this.#watch.stop();
  }

  /** Resolves once this process may use its identity. It never resolves if the process may not. */
  verify(nodes: readonly TransportPeer[]): Promise<void> {
    const { configuration, stored, onFatal } = this.#options;
    const ask = (timeoutMs?: number) => this.#query(identityWitnesses(nodes), timeoutMs);
    const hasBooted = hasBootedSince(stored.records, readBootId());
    const hardware = new HardwareRecord(this.#facts.stateDir);
    return refuseDuplicateIdentity(ask, this.#facts, configuration, hasBooted, hardware.hasChanged).then(
      () => hardware.save(),
      (error) => {
        if (error instanceof HoldfastError && error.code === 'MEMBER_REPLACED') this.#parts.onReplaced(error);
        else onFatal(error);
        return new Promise(() => undefined);
      },
    );
  }

  /** Counts the running nodes with which this node keeps no links, because neither has a vote. */
  async countUnlinkedNodes(): Promise<number> {
    // A non-voter without a leader may be in the middle of connecting to the others, so the votes decide.
    const { voters } = this.#parts.core.inspect();
    if (voters.includes(this.#facts.name)) return 0;
    const unlinked = this.#parts.network.otherNodes().filter(({ name }) => !voters.includes(name));
    return unlinked.length === 0 ? 0 : (await this.#query(unlinked, UNLINKED_TIMEOUT_MS)).length;
  }

  #query(nodes: readonly TransportPeer[], timeoutMs?: number) {
    return this.#options.adapters.queryIdentity(this.#options.identity, nodes, timeoutMs);
  }
}
