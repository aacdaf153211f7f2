import { assert } from '@holdfast/ports';
import { createMachine, initialTransition, transition } from 'xstate';

/**
 * - `awaitAgent`, `probeDevices`, `begin`: the request waits for an earlier leader's agent, waits for devices that
 *   failed before, or starts on its first level.
 * - `run`, `next`: an agent is started; the request moves on to another host, step or level.
 * - `confirmed`: the last agent of a level has reported success.
 * - `exhausted`: no level is left.
 * - `propose`: the fencing confirmation is proposed to the log.
 * - `targetRestarted`, `targetReachable`: the request is withdrawn, because the target has a newer incarnation, or
 *   because it is reachable again before a retry.
 */
type FenceEvent =
  | 'awaitAgent'
  | 'probeDevices'
  | 'begin'
  | 'run'
  | 'next'
  | 'confirmed'
  | 'exhausted'
  | 'propose'
  | 'targetRestarted'
  | 'targetReachable';

const restartable = { targetRestarted: 'withdrawn' } as const;
const withdrawable = { ...restartable, targetReachable: 'withdrawn' } as const;
const stepResults = { next: 'waiting', exhausted: 'failed', ...restartable } as const;

/**
 * The statechart of a fencing request (rule 8). Once a request has reached a device, it can be proposed only from
 * `proven`. Until then it may adopt a fencing confirmation obtained elsewhere. A proposal cannot be withdrawn.
 */
export const FENCE_CHART = {
  initial: 'ordered',
  states: {
    ordered: {
      on: {
        awaitAgent: 'awaitingAgent',
        probeDevices: 'probingDevices',
        begin: 'waiting',
        propose: 'proposed',
      },
    },
    awaitingAgent: { on: { begin: 'waiting', propose: 'proposed', ...restartable } },
    probingDevices: { on: { begin: 'waiting', propose: 'proposed', ...withdrawable } },
    waiting: { on: { run: 'running', ...stepResults, ...withdrawable } },
    running: { on: { confirmed: 'proven', ...stepResults } },
    proven: { on: { propose: 'proposed', ...restartable } },
    failed: { on: restartable },
    proposed: { type: 'final' },
    withdrawn: { type: 'final' },
  },
} as const;

const machine = /* @__PURE__ */ createMachine(FENCE_CHART);

/** The state of one fencing request, shared by the leader's coordinator and the `FenceRequest` that runs the agents. */
export class FenceLifecycle {
  /** Whether an agent has been run for the request, which may then have switched some of the target's outlets. */
  hasRun = false;
  #snapshot = initialTransition(machine)[0];

  get state(): keyof typeof FENCE_CHART.states {
    return this.#snapshot.value as keyof typeof FENCE_CHART.states;
  }

  can(type: FenceEvent): boolean {
    return this.#snapshot.can({ type });
  }

  /** @throws AssertionFailure if the statechart does not allow the event in the present state */
  send(type: FenceEvent): this {
    assert(this.can(type), 'a fencing request must follow its statechart', {
      state: this.state,
      event: type,
    });
    this.hasRun ||= type === 'run';
    this.#snapshot = transition(machine, this.#snapshot, { type })[0];
    return this;
  }
}
