import { randomUUID } from 'node:crypto';
import { HoldfastError } from '@holdfast/model';
import { FIRST_RECORD_KEY, type FirstRecord, forcedRecovery } from '@holdfast/node';
import type { LogRecord, Store, StoredState } from '@holdfast/ports';
import type { Author } from '@holdfast/protocol';
import type { LocalConfiguration } from '../configuration/local-configuration.ts';
import type { StatePaths } from '../configuration/state-directory.ts';
import type { RequestFields } from '../control/request-fields.ts';
import { joinByToken } from '../join/join-by-token.ts';
import { decodeJoinToken } from '../join/join-token.ts';
import type { DaemonLogger } from '../logging/pino-logger.ts';
import { Member, type MemberOptions } from './member.ts';
import type { DaemonIdentity, MemberAdapters } from './member-adapters.ts';
import { awaitAddress, demandAddress } from './own-addresses.ts';
import { loadOwnIdentity } from './own-identity.ts';
import { BARRED_KEY, refuseBarred, refuseNeedlessRecovery } from './recovery.ts';

export interface OwnMembershipOptions {
  readonly configuration: LocalConfiguration;
  readonly adapters: MemberAdapters;
  readonly paths: StatePaths;
  /** Parts of the daemon that outlive a member. */
  readonly around: Pick<MemberOptions, 'filter' | 'history' | 'logger' | 'metrics' | 'events' | 'onActivity'>;
  /** For a transport that is there before any member. */
  readonly logger: DaemonLogger;
  /** @default that of `joinByToken` */
  readonly joinTimeoutMs?: number;
  readonly tell?: (status: string) => void;
  readonly log: (level: LogRecord['level'], event: string, message: string) => void;
  /** The daemon has been told to stop. */
  readonly isStopping: () => boolean;
  /** The member has ended for good. */
  readonly onEnd: (end: { readonly clean: boolean; readonly reason: string }) => void;
  /** The process must end at once. */
  readonly onFatal: (error: unknown) => void;
}

type MembershipFacts = Pick<FirstRecord, 'origin' | 'clusterUuid' | 'clusterName' | 'members'>;

/**
 * The cluster that this machine belongs to, if any: read from the store, founded, joined, or recovered by force. It
 * keeps the store, and starts each life of the member on it.
 */
export class OwnMembership {
  /** Settles once the member that is being started, if any, exists. */
  memberStarted: Promise<void> = Promise.resolve();
  readonly #options: OwnMembershipOptions;
  #store: Store | undefined;
  #member: Member | undefined;
  #identity: DaemonIdentity | undefined;
  /** True while init, join or a forced recovery is under way. */
  #changing = false;
  /** Cluster of a member that is being started, and what that waits for. */
  #starting: { readonly cluster: string; readonly problem: string } | undefined;

  constructor(options: OwnMembershipOptions) {
    this.#options = options;
  }

  /** The member that runs, or the last one that did. */
  get member(): Member | undefined {
    return this.#member;
  }

  /** @throws HoldfastError MEMBER_STARTING, NOT_A_MEMBER */
  get running(): Member {
    if (this.#member) return this.#member;
    if (this.#starting) throw new HoldfastError('MEMBER_STARTING', this.#starting);
    throw new HoldfastError('NOT_A_MEMBER', { stateDir: this.#options.paths.root });
  }

  get isStarting(): boolean {
    return this.#starting !== undefined;
  }

  /** Name of the cluster, also of one whose member is being started. */
  get clusterName(): string | undefined {
    return this.#member?.cluster.name ?? this.#starting?.cluster;
  }

  get peerId(): string | undefined {
    return this.#identity?.peerId;
  }

  /** Opens the store, whose lock makes this the only daemon of the state directory, and reads it. */
  async openStore(): Promise<StoredState> {
    await this.#store?.close();
    this.#store = await this.#options.adapters.openStore(this.#options.paths.store);
    return this.#store.load();
  }

  async closeStore(): Promise<void> {
    await this.#store?.close();
  }

  /**
   * The member that the store says this machine is; undefined: none.
   * @throws HoldfastError MEMBER_BARRED, STORE_CORRUPT, SETTING_UNUSABLE
   */
  async recognise(stored: StoredState): Promise<FirstRecord | undefined> {
    const { adapters, paths } = this.#options;
    refuseBarred(stored, paths.root);
    const first = stored.records.get(FIRST_RECORD_KEY) as FirstRecord | undefined;
    if (!first) return undefined;
    this.#identity = await loadOwnIdentity(adapters, paths, first);
    this.#starting = { cluster: first.clusterName, problem: 'its store was read' };
    return first;
  }

  /** Starts the member that the store has, once its address is there. False: the daemon was told to stop meanwhile. */
  async begin(first: FirstRecord, stored: StoredState): Promise<boolean> {
    // With its address the member starts even for a shutdown: services of a crashed daemon may have to be stopped.
    const waited = await this.#awaitAddress(first.clusterName);
    if (waited && this.#options.isStopping()) return false;
    await this.#startMember(first, stored);
    this.#starting = undefined;
    return true;
  }

  /** Founds a cluster. @throws HoldfastError ALREADY_A_MEMBER */
  async init(fields: RequestFields): Promise<void> {
    const clusterName = fields.text('clusterName');
    await this.#becomeMember(async (self) => ({
      clusterUuid: randomUUID(),
      clusterName,
      members: [self],
      origin: 'founder',
    }));
  }

  /** Joins the cluster that a token is for. @throws HoldfastError ALREADY_A_MEMBER, TOKEN_INVALID, ... */
  async join(fields: RequestFields, signal: AbortSignal): Promise<void> {
    const token = decodeJoinToken(fields.text('token'));
    const { adapters, logger, joinTimeoutMs } = this.#options;
    const limit = joinTimeoutMs === undefined ? {} : { timeoutMs: joinTimeoutMs };
    await this.#becomeMember(async (self) => ({
      ...(await joinByToken({ token, self, adapters, logger, signal, ...limit })),
      origin: 'joiner',
    }));
  }

  /**
   * Rule 10, on the machine that survives: the member stops, its store gets a new epoch in which it is the only voter,
   * and it starts again with that. What it runs goes on, and is found by the new life's probes.
   * @throws HoldfastError RECOVERY_REFUSED, MEMBER_STARTING, NOT_A_MEMBER
   */
  async recover(fields: RequestFields, authorOf: () => Promise<Author>): Promise<void> {
    const member = this.running;
    const { user } = await authorOf();
    const named = fields.text('operator');
    const operator = named === user ? named : `${named} (${user})`;
    const decision = { operator, reason: fields.text('reason'), atMs: Date.now() };
    const { name } = this.#options.configuration;
    refuseNeedlessRecovery(name, fields.text('survivor'), await member.request({ kind: 'status' }));
    if (this.#changing || this.#options.isStopping())
      throw new HoldfastError('RECOVERY_REFUSED', { problem: 'it is busy' });
    this.#changing = true;
    try {
      await member.stop();
      const stored = await this.openStore();
      const first = stored.records.get(FIRST_RECORD_KEY) as FirstRecord;
      await this.#store!.write(forcedRecovery(stored, first, decision));
      const after = await this.openStore();
      const renamed = after.records.get(FIRST_RECORD_KEY) as FirstRecord;
      await this.#startMember(renamed, after);
      const text = `${decision.operator} recovered the cluster by force: ${decision.reason}`;
      this.#options.log('warn', 'cluster-recovered', text);
    } catch (error) {
      // Half recovered is neither: the process ends, and what the store says decides.
      this.#options.onFatal(error);
      throw error;
    } finally {
      this.#changing = false;
    }
  }

  /** Identity, then first record, then member: a crash between them leaves a machine that belongs to no cluster. */
  async #becomeMember(
    obtain: (self: { name: string; peerId: string; addresses: string[] }) => Promise<MembershipFacts>,
  ): Promise<void> {
    if (this.#member || this.#changing || this.#starting) {
      const cluster = this.clusterName ?? '(being joined)';
      throw new HoldfastError('ALREADY_A_MEMBER', { cluster, stateDir: this.#options.paths.root });
    }
    this.#changing = true;
    try {
      const { adapters, configuration } = this.#options;
      await demandAddress(configuration.links);
      this.#identity = await adapters.createIdentity(this.#options.paths.identity);
      const { peerId } = this.#identity;
      const addresses = configuration.links.map((link) => link.advertise);
      const facts = await obtain({ name: configuration.name, peerId, addresses });
      const first: FirstRecord = { ...facts, name: configuration.name, peerId };
      await this.#store!.write([{ op: 'put', key: FIRST_RECORD_KEY, value: first }]);
      await this.#startMember(first, { records: new Map([[FIRST_RECORD_KEY, first]]), entries: [] });
      this.#options.log('info', 'member-made', `${facts.origin} of ${facts.clusterName}`);
    } finally {
      this.#changing = false;
    }
  }

  /** Returns whether the address was missing at first. */
  async #awaitAddress(cluster: string): Promise<boolean> {
    const { configuration, tell, isStopping, log } = this.#options;
    let waited = false;
    await awaitAddress(configuration.links, {
      isStopping,
      onWait: (problem) => {
        waited = true;
        this.#starting = { cluster, problem };
        log('warn', 'address-awaited', problem);
        tell?.(problem);
      },
    });
    if (waited && !isStopping()) tell?.(`member of ${cluster}`);
    return waited;
  }

  #startMember(first: FirstRecord, stored: StoredState): Promise<void> {
    this.memberStarted = this.#makeMember(first, stored);
    return this.memberStarted;
  }

  async #makeMember(first: FirstRecord, stored: StoredState): Promise<void> {
    const { configuration, adapters, paths, around, isStopping, onEnd, onFatal } = this.#options;
    this.#member = await Member.start({
      configuration,
      adapters,
      paths,
      identity: this.#identity!,
      first,
      store: this.#store!,
      stored,
      ...around,
      onExit: ({ clean, reason, again }) => {
        if (again && !isStopping()) void this.#beginAgain(reason);
        else onEnd({ clean, reason });
      },
      onFatal,
      onLeftBehind: (cluster) => void this.#endBarred(cluster),
    });
    // A shutdown that was requested meanwhile could not reach this member.
    if (isStopping()) this.#member.shutdown(configuration.stopTimeoutMs);
  }

  /** The first life of a machine that takes the place of another one finds out by the log how many that had. */
  async #beginAgain(reason: string): Promise<void> {
    this.#options.log('info', 'member-again', `the next life begins: ${reason}`);
    try {
      await this.#member?.stop();
      const stored = await this.openStore();
      await this.#startMember(stored.records.get(FIRST_RECORD_KEY) as FirstRecord, stored);
    } catch (error) {
      this.#options.onFatal(error);
    }
  }

  /** Rule 10: this member was left behind. That must outlast the process, or it would vote again. */
  async #endBarred(cluster: string): Promise<void> {
    const { onFatal } = this.#options;
    try {
      await this.#store!.write([{ op: 'put', key: BARRED_KEY, value: cluster }]);
      onFatal(new HoldfastError('MEMBER_BARRED', { cluster, stateDir: this.#options.paths.root }));
    } catch (error) {
      onFatal(error);
    }
  }
}
