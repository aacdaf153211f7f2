import { LocalFailover } from '@holdfast/availability';
import { PersistedNodeState, Runner } from '@holdfast/operations';
import { NewestReport, STATUS_TOPIC, StatusPublisher } from '@holdfast/status';
import { LeaderSuspicion } from './authority/leader-suspicion.ts';
import { LeaseGranter } from './authority/lease-granter.ts';
import { StallResponse } from './authority/stall-response.ts';
import { RollbackDetector } from './incarnations/rollback-detector.ts';
import { LeaderRole } from './leader/leader-role.ts';
import { LocalNode } from './local/local-node.ts';
import { MembershipDriver } from './membership-driver.ts';
import { MessageRouter } from './message-router.ts';
import { readOnly } from './node-context.ts';
import { createFenceService } from './node-fencing.ts';
import { NodeList } from './node-list.ts';
import { createContext, type RunningNodeInit } from './node-services.ts';
import { NodeView } from './node-view.ts';
import type { Outbox } from './outbox.ts';
import { ShutdownController } from './shutdown-controller.ts';
import { StepInvariants } from './step-invariants.ts';
import { TieBreak } from './tie/tie-break.ts';

export type NodeParts = ReturnType<typeof createParts>;

/** Creates the parts of one incarnation, and gives each the others that it uses. `RunningNode` says when they run. */
export function createParts(init: RunningNodeInit) {
  const { options, handlers, outbox, stored, first, incarnation, persist } = init;
  const runner = new Runner(outbox);
  const context = createContext(init, runner, {
    ownProgress: () => stalls.ownProgress(),
    tie: () => tieBreak.view,
    quorumLossAction: () => member.quorumLossAction,
  });
  const memory = new PersistedNodeState({
    records: stored.records,
    bootId: options.bootId,
    incarnation,
    persist: (batch) => persist(batch, () => undefined),
  });
  const member: LocalNode = new LocalNode(context, { runner, memory, bootSince: init.bootSince });
  const fenceService = createFenceService(context, member.fences);
  const tieBreak: TieBreak = new TieBreak(context, { runner, member, fenceService });
  const failover = new LocalFailover(context, { runner, member });
  const leases = new LeaseGranter();
  const newest = new NewestReport();
  const leaderRole = new LeaderRole(context, {
    member,
    leases,
    fenceService,
    tieBreak,
    newest,
    createDrains: handlers.forDrains,
  });
  const stalls: StallResponse = new StallResponse(context, member.operations.slots, leaderRole);
  const statusPublisher = new StatusPublisher(readOnly(context), {
    leaderRole: {
      get leadership() {
        return leaderRole.leadership?.view;
      },
    },
    own: member.operations,
    newest,
    progress: outbox as Pick<Outbox, 'step' | 'hasMessages' | 'life'>,
    publish: (payload) => outbox.emit({ kind: 'gossip', topic: STATUS_TOPIC, payload }),
    send: (to, message) => outbox.send(to, message),
    observe: (report) => outbox.emit({ kind: 'status', report }),
  });
  const suspicion = new LeaderSuspicion(context);
  const members = new NodeList(context, first);
  const shutdown = new ShutdownController(context, {
    member,
    raiseIncarnation: init.raiseIncarnation,
    isAnnouncing: (): boolean => rollback.isAnnouncing,
  });
  const rollback = new RollbackDetector(context, {
    lineage: init.lineage,
    records: stored.records,
    persist: (batch, done) =>
      persist(batch, (atMs) => {
        context.nowMs = atMs;
        done();
      }),
    members,
    leases,
    leaderRole,
    outdated: (error) => shutdown.excluded(error),
  });
  const requests = handlers.forClients(context, { member, tieBreak, shutdown, statusPublisher });
  const api = handlers.forLeader(context);
  const recipients = {
    member,
    failover,
    fenceService,
    leases,
    requests,
    api,
    statusPublisher,
    rollback,
    members,
    leaderRole,
    shutdown,
    ignoresRaft: () => stalls.yields || tieBreak.isTakingOver,
  };
  return {
    ...recipients,
    context,
    tieBreak,
    stalls,
    suspicion,
    messages: new MessageRouter(context, recipients),
    membershipDriver: new MembershipDriver(context, { leases, suspicion, leaderRole, rollback }),
    view: new NodeView(context, member, rollback),
    invariants: new StepInvariants(context, member, tieBreak),
  };
}
