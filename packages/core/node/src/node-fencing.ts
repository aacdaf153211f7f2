import { FenceService } from '@holdfast/fencing';
import { NEVER } from '@holdfast/ports';
import type { FenceExecutor } from './member/fence-executor.ts';
import type { NodeContext } from './node-context.ts';

/** Lowest feature level at which nodes recognize a retransmitted command and do not run its agent twice. */
const DEDUPLICATION_LEVEL = 2;
/** Lowest feature level that supports device checks. Older nodes would report a check as their own fencing. */
const DEVICE_CHECKS_LEVEL = 4;

/** Connects a node's one fencing service, which serves the leader and the tiebreaker. */
export function createFenceService(context: NodeContext, executor: FenceExecutor): FenceService {
  const { replica, timing, outbox, dirtyFlags } = context;
  return new FenceService({
    self: context.options.name,
    setup: context.fenceSetup,
    random: context.random,
    nowMs: () => context.nowMs,
    term: () => replica.consensus.term,
    resendMs: () => (replica.state.featureLevel >= DEDUPLICATION_LEVEL ? timing.repeatMs : NEVER),
    isAdmitted: (host) => replica.state.members.get(host)?.status === 'admitted',
    send: (host, command) => outbox.send(host, command),
    runHere: (command, done) => executor.runOwn(command, done),
    wake: () => {
      dirtyFlags.dirty = true;
    },
  });
}

/** Returns true if every node can distinguish a device check from fencing. */
export function mayCheckDevices({ replica }: Pick<NodeContext, 'replica'>): boolean {
  return replica.state.featureLevel >= DEVICE_CHECKS_LEVEL;
}
