import { type Core, turnMs } from './core.ts';
import type { PreVoteRequest } from './message.ts';

/** This member stands itself: it does not encourage others meanwhile. */
export function takeTurn(core: Core): void {
  core.favour = { name: core.options.self, untilMs: core.nowMs + turnMs(core) };
}

/** A preference only: the vote itself goes to whoever asks first. Returns 0 when it is this one's turn. */
export function waitForTurnMs(core: Core, from: string, message: PreVoteRequest): number {
  const { favour, nowMs } = core;
  if (favour === undefined || favour.name === from || nowMs >= favour.untilMs) return 0;
  const ownTurn = favour.name === core.options.self && core.role === 'pre-candidate';
  return ownTurn && goesFirst(core, from, message) ? 0 : favour.untilMs - nowMs;
}

/** Keeps to this candidate for one turn. To ask again does not make it longer: others may be heard better. */
export function encourage(core: Core, name: string): void {
  if (core.favour?.name === name && core.nowMs < core.favour.untilMs) return;
  core.favour = { name, untilMs: core.nowMs + turnMs(core) };
}

/** True if the other one of two that ask at the same moment goes on: the one with more log, else the first by name. */
function goesFirst({ log, options }: Core, other: string, message: PreVoteRequest): boolean {
  const equal = message.lastTerm === log.lastTerm && message.lastIndex === log.lastIndex;
  return !equal || other < options.self;
}
