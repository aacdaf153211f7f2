import { ConfigurationDraft, parseStatements } from '@holdfast/formats';
import { applyChange, changeToJson, diffConfigurations, HoldfastError } from '@holdfast/model';
import { type DlmBatch, FEATURE_LEVEL } from '@holdfast/protocol';
import type { DrainEvent } from '@holdfast/protocol/log';
import type { OwnershipRecord, ReplicatedCommand } from '../../../../shared/protocol/src/log/command.ts';
import type { ReplicatedState } from '../../src/replicated/replicated-state.ts';

export const NODES = ['n1', 'n2', 'n3'];
const IDS = ['a', 'b', 'c', 'd'];
export const INSTANCES = IDS.flatMap((id) => [id, `${id}:0`, `${id}#promoted`, `${id}box-podman-0`]);

type Kind = ReplicatedCommand['kind'];
/** One generator per kind of command, so that the compiler rejects a missing one. */
type Generators = { readonly [K in Kind]: () => Omit<Extract<ReplicatedCommand, { kind: K }>, 'kind'> };
const FREQUENT: readonly Kind[] = ['configure', 'configure', 'grant', 'admit', 'addMember'];

/** A seeded sequence of log commands of every kind, plausible enough that most of them take effect. */
export class RandomLog {
  readonly #state: ReplicatedState;
  #seed: number;
  #index = 0;

  constructor(seed: number, state: ReplicatedState) {
    this.#seed = seed * 7919;
    this.#state = state;
  }

  /** Applies the next entry to each of these states. */
  append(states: readonly ReplicatedState[]): void {
    const generators = this.#generators();
    const kind = this.#pick(this.#pick([FREQUENT, Object.keys(generators) as Kind[]]));
    const text = JSON.stringify({ kind, ...generators[kind]() });
    this.#index++;
    for (const state of states) {
      const before = state.configuration;
      const staged =
        kind === 'configureStaged' ? { before, outcome: applyChange(before, { operations: [] }) } : undefined;
      state.apply(this.#index, [JSON.parse(text)], staged);
    }
  }

  #pick<T>(choices: readonly T[]): T {
    this.#seed = (Math.imul(this.#seed, 1664525) + 1013904223) >>> 0;
    return choices[Math.floor((this.#seed / 2 ** 32) * choices.length)] as T;
  }

  #generators(): Generators {
    const state = this.#state;
    const node = this.#pick(NODES);
    const incarnation = state.members.get(node)?.incarnation ?? 0;
    const flag = this.#pick([true, false]);
    const id = this.#pick(IDS);
    const atMs = this.#index;
    const peerId = `peer-${node}`;
    const member = { node, incarnation };
    const author = { origin: 'test', atMs };
    const held = [...state.ownershipRecords.heldAt(node)];
    const migration = flag ? {} : ({ arriving: true, from: { node: 'n1', incarnation: 1 } } as const);
    const ownershipRecord: OwnershipRecord = { instance: this.#pick(INSTANCES), ...member, ...migration };
    return {
      configure: () => ({ change: this.#change(), ...author }),
      stage: () => ({ id, part: state.staged.count(id), operations: [{ id }] }),
      configureStaged: () => ({ id, parts: state.staged.count(id), dryRun: flag, ...author }),
      unstage: () => ({ id, parts: state.staged.count(id) }),
      nodeAttribute: () => ({ node, name: id, value: flag ? 'x' : null }),
      addMember: () => ({
        name: node,
        peerId: flag ? peerId : `${peerId}-${id}`,
        addresses: [],
        voter: true,
        witness: false,
        ticketPeerId: null,
        atMs,
      }),
      ticket: () => ({ peerId: id, name: null, voter: flag, witness: false, expiresAtMs: 1e6, more: 1 }),
      pageToken: () => ({
        token: { id, name: id, roles: [], hash: id, madeAtMs: atMs, madeBy: id, expiresAtMs: 1e6 },
        atMs,
      }),
      pageTokenEnd: () => ({ id, name: id, atMs }),
      pageAuthority: () => ({ authority: { certificate: id, key: id, names: [], signsUntilMs: 1e6 }, atMs }),
      pageAuthorityEnd: () => ({ atMs }),
      siteTicket: () => ({ id, change: flag ? { granted: 'true' } : null, atMs }),
      admit: () => ({ node, incarnation: incarnation + 1, life: id, featureLevel: FEATURE_LEVEL, atMs }),
      featureLevel: () => ({ level: FEATURE_LEVEL }),
      unsafeKnown: () => ({ index: state.unsafeSince }),
      probed: () => ({ ...member, ...(flag && { index: state.unprobed.newestIndex }) }),
      unprobed: () => ({ resources: [id] }),
      unprobedEnd: () => ({ resources: [id] }),
      watchdog: () => ({ ...member, timeoutMs: flag ? 5000 : null }),
      timing: () => ({ ...member, detectionMs: flag ? 1000 : 4000 }),
      clusterTiming: () => (flag ? { toleranceMs: 5000 } : { detectionMs: 3000 }),
      reset: () => member,
      lost: () => ({ ...member, unsafe: flag && id === 'a', atMs }),
      leaving: () => ({ ...member, demote: flag }),
      shutdownLocks: () => ({ node, resources: [id], ...(flag && { sinceSeconds: 1 }) }),
      stopFencing: () => ({ resource: id, ...member }),
      withdrawalStored: () => ({ index: state.withdrawn?.index ?? 0 }),
      stopFencingEnd: () => ({ resource: id }),
      addresses: () => ({ node, addresses: [id], ...author }),
      vote: () => ({ node, voter: flag, ...author }),
      removeMember: () => ({ node, ...author }),
      attributes: () => ({ ...member, changes: { [id]: flag ? 'x' : null } }),
      claim: () => ({ name: id, ...member, copy: id, value: flag ? 'x' : null }),
      claimEnd: () => ({ name: id, index: state.claims.get(id)?.index ?? 0 }),
      dlm: () => ({ ...member, batch: this.#dlmBatch(node, id) }),
      dlmDrop: () => member,
      drain: () => ({
        id: state.drain.holder?.id ?? id,
        node: state.drain.holder?.node ?? node,
        event: state.drain.holder
          ? this.#pick<DrainEvent>([
              { type: 'start', incarnation },
              { type: 'abort', problem: id },
              { type: flag ? 'exited' : 'complete' },
              flag ? { type: 'fail', problem: id } : { type: 'clear' },
            ])
          : { type: 'begin', timeoutMs: 1000, resources: [[id, 2]] },
        atMs,
      }),
      left: () => ({ ...member, keeps: held }),
      grant: () => ({ holdings: [ownershipRecord] }),
      release: () => ({
        holdings: held.slice(0, 1).map((instance) => ({ instance, ...member })),
        evidence: 'stopped',
      }),
      proof: () => ({
        target: node,
        targetIncarnation: incarnation,
        method: flag ? 'off' : 'fabric',
        device: id,
        atMs,
        tookMs: 5,
        ...(flag && { powerOn: [id] }),
      }),
      poweredOn: () => ({
        target: node,
        atMs: state.confirmations.get(node)?.atMs ?? 0,
        ...(flag && { error: id }),
      }),
      audit: () => ({ action: id, who: 'ann', reason: id, atMs }),
      outdated: () => ({ node, peerId: flag && id === 'a' ? peerId : '', problem: id, atMs }),
      stopAll: () => author,
      recover: () => ({ survivor: node, epoch: atMs, operator: 'ann', reason: id, atMs, lastIndex: atMs }),
    };
  }

  /** Registers a controller if the node has none, joins a lockspace, and waits for a lock in one that exists. */
  #dlmBatch(node: string, lockspace: string): DlmBatch {
    const { controller, lockspaces } = this.#state.dlm.stateFor(node);
    const file = { lockspaceId: lockspaces[0]?.id ?? 0, inode: '1', start: '0', end: '9' };
    const owner = { owner: this.#pick(['1', '2']), pid: 1, exclusive: true, wait: true, close: false };
    return {
      session: node,
      register: { address: node, replaces: 0 },
      first: (controller?.applied ?? 0) + 1,
      operations: [
        { kind: 'join', lockspace },
        { kind: this.#pick(['lock', 'lock', 'unlock'] as const), ...file, ...owner },
      ],
      acknowledged: 0,
    };
  }

  /** Creates, redefines, renames or deletes a resource, or changes an option. */
  #change(): unknown {
    const before = this.#state.configuration.configuration;
    const draft = new ConfigurationDraft(before);
    const [id, other] = [this.#pick(IDS), this.#pick(IDS)];
    const load = (text: string) => () => draft.update(parseStatements(text));
    const primitive = `primitive ${id} ocf:test:Dummy ${this.#pick(['', 'params at=/x', 'params at=/y nic=eth0'])}`;
    const clone = this.#pick(['promotable=true', 'globally-unique=true', 'clone-max=1']);
    const edit = this.#pick([
      load(primitive),
      load(`${primitive} meta guarantee=availability`),
      load(`${primitive}\ngroup ${id}-top ${id}`),
      load(`${primitive}\nclone ${id}-top ${id} meta ${clone}`),
      load(`rsc_template base ocf:test:Dummy\nprimitive ${id} @base`),
      load(`bundle ${id}box podman image=example/one`),
      load(`order ${id}-${other} Mandatory: ${id} ${other}`),
      load(`property unsafe-recovery=${id === 'a'}`),
      () => draft.rename(id, other),
      () => draft.rename(`${id}box`, `${other}box`),
      () => draft.delete([id]),
    ]);
    try {
      edit();
      return changeToJson(diffConfigurations(before, draft.configuration()));
    } catch (error) {
      if (error instanceof HoldfastError) return changeToJson({ operations: [] });
      throw error;
    }
  }
}
