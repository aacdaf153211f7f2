import { setManaged, setNodeSwitch, setResourceMaintenance } from '@holdfast/formats';
import { commandOf, problemsOf } from '@holdfast/health';
import type { ApiResponse, StatusReport } from '@holdfast/protocol';
import {
  allowStopOf,
  edit,
  load,
  ORIGIN,
  pickOperatorNode,
  sendRequest,
  setTicket,
  switchOff,
} from '../operator/commands.ts';
import { type Script, waitFor } from '../operator/script.ts';
import type { Site } from '../operator/site.ts';
import { serviceOf } from '../world/service-name.ts';

const EFFECT_MS = 8000;
/** Commands that only give information, or that the status suggests as a test. */
const NO_REMEDY = /^holdfast (resource why|history|node fence|cluster recover --help|cluster timing|status)/;

/** Throws the error with which a daemon would reject `cluster recover`, given its own status. */
export type RecoveryGuard = (host: string, status: StatusReport) => void;

function commandsIn(status: StatusReport | undefined): string[] {
  const named = (status ? problemsOf(status) : []).flatMap(({ remedy, needsQuorum }) =>
    needsQuorum || !remedy ? [] : commandOf(remedy),
  );
  return [...new Set(named)].filter((command) => !NO_REMEDY.test(command));
}

/**
 * L8: a command that the status suggests is accepted and resolves the problem. The checker acts as the operator: after
 * the faults are over, it runs each command on the node that suggested it.
 */
export class AdviceChecker {
  readonly #site: Site;
  readonly #guardRecovery: RecoveryGuard;

  constructor(site: Site, guardRecovery: RecoveryGuard) {
    this.#site = site;
    this.#guardRecovery = guardRecovery;
  }

  /** Runs the commands that one node's status suggests. Returns true if any of them changed something. */
  *follow(): Script<boolean> {
    const site = this.#site;
    const host = pickOperatorNode(site);
    if (host === undefined) return false;
    let hasActed = false;
    for (const command of commandsIn(site.statusOf(host))) {
      const isNamed = () => commandsIn(site.statusOf(host)).includes(command);
      if (!isNamed() || !this.#applies(command)) continue;
      // The cluster may be changing, so only a command that fails twice in the same way is a finding.
      const first = yield* this.#attempt(host, command, isNamed);
      const second =
        first === undefined || !this.#applies(command)
          ? undefined
          : yield* this.#attempt(host, command, isNamed);
      if (second !== undefined && second === first)
        site.world.checkers.report('L8-advice', `the status of ${host} names "${command}", which ${second}`);
      hasActed ||= !command.includes('cluster recover');
    }
    return hasActed;
  }

  /** Returns whether an operator would run the command. `node confirm` and `cluster recover` need a dead daemon. */
  #applies(command: string): boolean {
    const site = this.#site;
    const [, noun, verb, subject = ''] = command.split(' ');
    if (noun === 'node' && verb === 'confirm') return !site.isUp(subject) && !site.joining.has(subject);
    return verb !== 'recover' || site.hosts.some((host) => !site.isUp(host));
  }

  /** Runs a command. Returns what went wrong, or undefined if it helped or is no longer suggested. */
  *#attempt(host: string, command: string, isNamed: () => boolean): Script<string | undefined> {
    this.#site.world.note(`operator on ${host}: ${command}`);
    let problem: string;
    if (command.includes('cluster recover')) {
      const refusal = this.#refusalOfRecovery(host);
      if (refusal === undefined) return undefined;
      problem = `is refused: ${refusal}`;
    } else {
      const response = yield* this.#run(host, command);
      problem = !response
        ? 'gets no answer'
        : response.ok
          ? 'does not help'
          : `is refused: ${response.error.message}`;
    }
    return (yield* waitFor(() => !isNamed(), EFFECT_MS, 250)) ? undefined : problem;
  }

  /** Validates a forced recovery without executing it, because the nodes that are down return later. */
  #refusalOfRecovery(host: string): string | undefined {
    const status = this.#site.statusOf(host);
    try {
      if (status) this.#guardRecovery(host, status);
      return undefined;
    } catch (error) {
      return error instanceof Error ? error.message : String(error);
    }
  }

  *#run(host: string, command: string): Script<ApiResponse | undefined> {
    const site = this.#site;
    const [, noun, verb, subject] = command.split(' ');
    const name = subject ?? '';
    const change = (how: Parameters<typeof edit>[2]) => edit(site, command, how, host);
    switch (`${noun} ${verb}`) {
      case 'node confirm':
        switchOff(site, name, 'the operator pulls its plug');
        return yield* sendRequest(
          site,
          { kind: 'confirmFenced', node: name, operator: ORIGIN, reason: 'seen off' },
          host,
        );
      case 'resource cleanup':
        if (subject !== undefined) allowStopOf(site, serviceOf(subject));
        return yield* sendRequest(
          site,
          { kind: 'cleanup', ...(subject ? { resource: subject } : {}), origin: ORIGIN },
          host,
        );
      case 'ticket grant':
        // Check the leader's status too, because another node's may not show a recent grant yet.
        if (
          site.ticket === 'granted' &&
          !site.causes.hasFaultyNode &&
          commandsIn(site.statusOf(site.leader())).includes(command)
        )
          site.world.checkers.report(
            'L6-stop-cause',
            'the ticket has lapsed although the site was in service all the time',
          );
        return yield* setTicket(site, true, host);
      case 'node online':
        return yield* change((draft) => setNodeSwitch(draft, name, 'standby', false));
      case 'node drain':
        return yield* sendRequest(site, { kind: 'drain', step: 'clear', id: 'clear', origin: ORIGIN }, host);
      case 'node maintenance':
        return yield* change((draft) => setNodeSwitch(draft, name, 'maintenance', false));
      case 'maintenance off':
        return yield* change(load('property maintenance-mode=false'));
      // A command for a deleted resource changes nothing, and is a finding if the status goes on suggesting it.
      case 'resource manage':
        return yield* change((draft) => draft.find(name) && setManaged(draft, name, true));
      case 'resource maintenance':
        return yield* change((draft) => draft.find(name) && setResourceMaintenance(draft, name, false));
      default:
        site.world.checkers.report('L8-advice', `the simulated operator does not know "${command}"`);
        return undefined;
    }
  }
}
