import { revisionedConfigurationText } from '@holdfast/model';
import { auditOf, authorOf } from '@holdfast/operator-state';
import type { CommandOutcome, ReplicatedCommand } from '@holdfast/protocol/log';
import { replay, trackEarlierChange, wasAudited } from '../earlier/replay-rules.ts';
import { upgradeSnapshot } from '../earlier/upgrade-snapshot.ts';
import type { PreparedChange } from './apply-queue.ts';
import { applyClusterTiming, NO_CLUSTER_TIMING } from './cluster-timing.ts';
import { DONE, VOID } from './command-outcome.ts';
import { commandText, evictLargeText } from './command-text.ts';
import {
  configure,
  configureChange,
  configureStaged,
  stage,
  trackWithdrawnServices,
} from './configuration-entries.ts';
import { isBelowFloor } from './floor.ts';
import {
  applyConfirmation,
  applyDlmBatch,
  applyIncarnationEntry,
  applyPoweredOn,
  markOutdated,
  recover,
} from './incarnation-entries.ts';
import { nodeAttributeChange } from './node-attribute-change.ts';
import { addMember, invite, moveNode, removeMember, setVote } from './node-list-entries.ts';
import { commonFeatureLevel } from './node-record.ts';
import { STOPPED_HOLDER_LEVEL } from './retired-resources.ts';
import { setLocks } from './shutdown-locks.ts';
import { applyTicketChange } from './site-tickets.ts';
import type { ReadSnapshot, SnapshotData } from './snapshot-data.ts';
import { StateFields } from './state-fields.ts';
import { rollHash } from './state-hash.ts';

/** The state that every node builds from the log. Equal index implies equal state (S5). */
export class ReplicatedState extends StateFields {
  /** Applies one entry, and hashes its commands and outcomes. `prepared` is its change, if that was precomputed. */
  apply(index: number, commands: readonly ReplicatedCommand[], prepared?: PreparedChange): CommandOutcome[] {
    const outcomes = commands.map((command) => {
      const before = this.configuration;
      const apply = () => this.#applyOne(index, command, prepared);
      const outcome = isBelowFloor(this) ? replay(this, command, apply) : apply();
      if (wasAudited(this) && outcome.ok && outcome.value !== 'void')
        this.audits.note(command, before.configuration, this.configuration.configuration);
      return outcome;
    });
    const marks = outcomes.map((outcome) => (outcome.ok ? '+' : outcome.error.code)).join();
    this.hash = rollHash(this.hash, `${index}${marks}`, commandText(commands));
    evictLargeText(commands);
    return outcomes;
  }

  /** Serializes the state as JSON. Unchanged parts of a large configuration are not serialized again. */
  snapshotText(): string {
    const removedEntries = this.removed.toJson();
    const removed = removedEntries ? { removed: removedEntries } : {};
    const attributes = this.attributes.entries();
    const dlm = this.dlm.toSnapshot();
    const data: Omit<SnapshotData, 'configuration' | 'staged'> = {
      members: [...this.members.values()],
      tickets: [...this.invitations.values()],
      holders: [...this.owners],
      proofs: [...this.confirmations.values()],
      ...removed,
      audits: this.audits.records,
      replaced: this.replaced.list,
      ...this.dashboardTokens.toSnapshot(),
      ...this.siteTickets.toSnapshot(),
      ...this.claims.toSnapshot(),
      ...(dlm ? { dlm } : {}),
      ...this.drain.toSnapshot(),
      ...this.retired.toSnapshot(),
      ...this.unprobed.toSnapshot(),
      configIndex: this.configIndex,
      stopAll: this.stopAll,
      recovery: this.recovery,
      featureLevel: this.featureLevel,
      unsafeSince: this.unsafeSince,
      unsafeKnown: this.unsafeKnown,
      ...(attributes === undefined ? {} : { attributes }),
      ...(this.timing === NO_CLUSTER_TIMING ? {} : { timing: this.timing }),
      ...(this.stopFencings.size > 0 && { stopFencings: [...this.stopFencings.values()] }),
      ...(this.withdrawn && { withdrawn: this.withdrawn }),
      hash: this.hash,
    };
    const staged = this.staged.size > 0 ? `,"staged":${this.staged.text()}` : '';
    return `${JSON.stringify(data).slice(0, -1)}${staged},"configuration":${revisionedConfigurationText(this.configuration)}}`;
  }

  restore(stored: ReadSnapshot): void {
    const data = upgradeSnapshot(stored);
    this.members.clear();
    for (const member of data.members) this.members.set(member.name, member);
    this.invitations.clear();
    for (const each of data.tickets) this.invitations.set(each.peerId, each);
    this.ownershipRecords.restore(data.holders);
    this.confirmations.clear();
    for (const confirmation of data.proofs) this.confirmations.set(confirmation.target, confirmation);
    this.stopFencings.clear();
    for (const each of data.stopFencings ?? []) this.stopFencings.set(each.resource, each);
    this.removed.restore(data.removed);
    this.audits.restore(data.audits);
    this.attributes.restore(data.attributes);
    this.replaced.list = data.replaced;
    this.dashboardTokens.restore(data);
    this.siteTickets.restore(data.siteTickets);
    this.claims.restore(data);
    this.dlm.restore(data.dlm);
    this.drain.restore(data);
    this.configuration = data.configuration;
    this.retired.restore(data.retired);
    this.unprobed.restore(data);
    this.staged.restore(data.staged);
    this.configIndex = data.configIndex;
    this.stopAll = data.stopAll;
    this.recovery = data.recovery;
    this.featureLevel = data.featureLevel;
    this.unsafeSince = data.unsafeSince;
    this.unsafeKnown = data.unsafeKnown;
    this.timing = data.timing ?? NO_CLUSTER_TIMING;
    this.withdrawn = data.withdrawn;
    this.hash = data.hash;
    this.nodeVersion++;
    this.listVersion++;
  }

  #applyOne(index: number, command: ReplicatedCommand, prepared: PreparedChange): CommandOutcome {
    const entry = { index, track: isBelowFloor(this) ? trackEarlierChange : trackWithdrawnServices };
    switch (command.kind) {
      case 'configure':
        return configure(this, entry, command.change, prepared);
      case 'stage':
        return stage(this, command);
      case 'configureStaged':
        return configureStaged(this, entry, command, prepared);
      case 'unstage':
        if (this.staged.count(command.id) === command.parts) this.staged.drop(command.id);
        return DONE;
      case 'nodeAttribute':
        return configureChange(
          this,
          entry,
          nodeAttributeChange(this.configuration.configuration, command.node, command.name, command.value),
        );
      case 'addMember':
        return addMember(this, index, command);
      case 'removeMember':
        return removeMember(this, index, command);
      case 'vote':
        return setVote(this, command);
      case 'clusterTiming':
        return applyClusterTiming(this, index, command);
      case 'addresses':
        return moveNode(this, command);
      case 'ticket':
        return invite(this, command);
      case 'pageToken':
      case 'pageTokenEnd':
      case 'pageAuthority':
      case 'pageAuthorityEnd':
        return { ok: true, value: this.dashboardTokens.apply(command) };
      case 'siteTicket':
        return applyTicketChange(this, command);
      case 'claim':
      case 'claimEnd':
        return this.claims.apply(index, command, this.members);
      case 'dlm':
        return applyDlmBatch(this, index, command);
      case 'dlmDrop':
        this.dlm.drop(index, command.node, command.incarnation);
        return DONE;
      case 'drain':
        if (!this.drain.apply(command)) return VOID;
        this.nodeVersion++;
        return DONE;
      case 'grant':
        for (const ownershipRecord of command.holdings) this.ownershipRecords.add(index, ownershipRecord);
        return DONE;
      case 'release':
        for (const ownershipRecord of command.holdings) this.ownershipRecords.remove(ownershipRecord);
        if (command.evidence === 'stopped' && this.featureLevel >= STOPPED_HOLDER_LEVEL)
          this.retired.stopped(command.holdings);
        return DONE;
      case 'proof':
        return applyConfirmation(this, index, command);
      case 'poweredOn':
        return applyPoweredOn(this, command);
      case 'shutdownLocks':
        setLocks(this, command.node, command.resources, command.sinceSeconds);
        return DONE;
      case 'stopFencing': {
        const { resource, node, incarnation } = command;
        this.stopFencings.set(resource, { resource, node, incarnation });
        return DONE;
      }
      case 'stopFencingEnd':
        this.stopFencings.delete(command.resource);
        return DONE;
      case 'unprobed':
        this.unprobed.mark(index, command.resources);
        return DONE;
      case 'unprobedEnd':
        this.unprobed.end(command.resources);
        return DONE;
      case 'audit':
        this.audits.addStored(auditOf(command));
        return DONE;
      case 'stopAll':
        this.stopAll = true;
        this.audits.add({ ...authorOf(command), action: { kind: 'stopAll' } });
        return DONE;
      case 'featureLevel':
        if (command.level > this.featureLevel && command.level <= commonFeatureLevel(this.members.values()))
          this.featureLevel = command.level;
        return DONE;
      case 'unsafeKnown':
        if (command.index === this.unsafeSince) this.unsafeKnown = true;
        return DONE;
      case 'withdrawalStored':
        if (command.index === this.withdrawn?.index) this.withdrawn = undefined;
        return DONE;
      case 'outdated':
        return markOutdated(this, command);
      case 'recover':
        return recover(this, command);
      default:
        return applyIncarnationEntry(this, command);
    }
  }
}
