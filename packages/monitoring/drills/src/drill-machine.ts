import { createMachine, initialTransition, transition } from 'xstate';

type DrillEvent = 'recorded' | 'disturb' | 'noticed' | 'nodeDown' | 'stop' | 'restore';

const stoppable = { stop: 'stopped', restore: 'restoring' } as const;

/**
 * The statechart of a drill. The service is disturbed only after the drill is recorded in the configuration, from which
 * another node can restore everything, and never after the drill was stopped.
 */
export const DRILL_CHART = {
  initial: 'checking',
  states: {
    checking: { on: { recorded: 'ready', stop: 'stopped' } },
    ready: { on: { disturb: 'disturbing', ...stoppable } },
    disturbing: { on: { noticed: 'recovering', ...stoppable } },
    recovering: { on: { nodeDown: 'awaitingNode', ...stoppable } },
    awaitingNode: { on: stoppable },
    stopped: { on: { restore: 'restoring' } },
    restoring: { type: 'final' },
  },
} as const;

const machine = createMachine(DRILL_CHART);

/** The state of one drill on the node that runs it. */
export class DrillLifecycle {
  #snapshot = initialTransition(machine)[0];

  get state(): keyof typeof DRILL_CHART.states {
    return this.#snapshot.value as keyof typeof DRILL_CHART.states;
  }

  /** Returns false, and changes nothing, if the statechart does not allow the event in the present state. */
  send(type: DrillEvent): boolean {
    const before = this.state;
    this.#snapshot = transition(machine, this.#snapshot, { type })[0];
    return this.state !== before;
  }
}
