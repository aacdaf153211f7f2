import { FenceService } from '@holdfast/fencing';
import type { FenceExecutor } from './local/fence-executor.ts';
import type { NodeContext } from './node-context.ts';

/** Connects a node's one fencing service, which serves the leader and the tiebreaker. */
export function createFenceService(context: NodeContext, executor: FenceExecutor): FenceService {
  const { replica, timing, outbox, dirtyFlags } = context;
  return new FenceService({
    self: context.options.name,
    setup: context.fenceSetup,
    random: context.random,
    nowMs: () => context.nowMs,
    term: () => replica.consensus.term,
    resendMs: () => timing.repeatMs,
    isAdmitted: (host) => replica.state.members.get(host)?.status === 'admitted',
    send: (host, command) => outbox.send(host, command),
    runHere: (command, done) => executor.runOwn(command, done),
    wake: () => {
      dirtyFlags.dirty = true;
    },
  });
}
