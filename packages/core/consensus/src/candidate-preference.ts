import { type Core, turnMs } from './core.ts';
import type { PreVoteRequest } from './message.ts';

/** Makes this member the preferred candidate for one turn, during which it withholds pre-votes from others. */
export function preferSelf(core: Core): void {
  core.preferredCandidate = { name: core.options.self, untilMs: core.nowMs + turnMs(core) };
}

/** Returns how long `from` must wait for a pre-vote while another candidate is preferred; 0 if it need not. */
export function waitForTurnMs(core: Core, from: string, message: PreVoteRequest): number {
  const { preferredCandidate, nowMs } = core;
  if (
    preferredCandidate === undefined ||
    preferredCandidate.name === from ||
    nowMs >= preferredCandidate.untilMs
  )
    return 0;
  const ownTurn = preferredCandidate.name === core.options.self && core.role === 'pre-candidate';
  return ownTurn && winsTiebreak(core, from, message) ? 0 : preferredCandidate.untilMs - nowMs;
}

/** Prefers candidate `name` for one turn. Repeated requests do not extend it: others may be better connected. */
export function preferCandidate(core: Core, name: string): void {
  if (core.preferredCandidate?.name === name && core.nowMs < core.preferredCandidate.untilMs) return;
  core.preferredCandidate = { name, untilMs: core.nowMs + turnMs(core) };
}

/** Breaks a tie between simultaneous pre-candidates: `other` wins with a newer log or else a lower name. */
function winsTiebreak({ log, options }: Core, other: string, message: PreVoteRequest): boolean {
  const equal = message.lastTerm === log.lastTerm && message.lastIndex === log.lastIndex;
  return !equal || other < options.self;
}
