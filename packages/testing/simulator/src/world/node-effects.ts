import type { ClusterInformation } from '@holdfast/model';
import type { NodeInput, NodeOutput, PolicyAnswer, WitnessRequest } from '@holdfast/node';
import type { ApiRequest, ApiResponse } from '@holdfast/protocol';
import { deliverForecast } from './forecast.ts';
import type { SimulatedHost } from './host.ts';
import type { Messenger } from './messenger.ts';
import { ObjectStore } from './object-store.ts';
import type { WorldContext } from './world-context.ts';

/** Mean duration of a policy engine run, in milliseconds. */
export const MEAN_COMPUTATION_MS = 3;
const PROBE_MS = 250;

/** Executes the outputs of node cores as a daemon would, and feeds the results back as inputs. */
export class NodeEffects {
  readonly #world: WorldContext;
  readonly #messenger: Messenger;
  readonly #computePolicy: (input: ClusterInformation) => PolicyAnswer;
  readonly #callbacks = new Map<string, (response: ApiResponse) => void>();
  #requestId = 0;

  constructor(
    world: WorldContext,
    messenger: Messenger,
    computePolicy: (input: ClusterInformation) => PolicyAnswer,
  ) {
    this.#world = world;
    this.#messenger = messenger;
    this.#computePolicy = computePolicy;
  }

  /** Sends an API request to a node. Returns false if its daemon is down. */
  request(host: SimulatedHost, request: ApiRequest, onResponse: (response: ApiResponse) => void): boolean {
    if (!host.node) return false;
    const requestId = ++this.#requestId;
    this.#callbacks.set(`${host.name}/${host.generation}/${requestId}`, onResponse);
    host.input((nowMs) => ({ kind: 'request', nowMs, wallMs: host.wallMs(), requestId, request }));
    return true;
  }

  /** Executes every node output except timers, persistence and agent runs. */
  carryOut(host: SimulatedHost, output: NodeOutput): void {
    switch (output.kind) {
      case 'send':
        this.#messenger.send(host, output.to, output.link, output.message);
        return;
      case 'peers':
        host.admitted = new Set(
          output.peers.flatMap(({ peerId, role }) => (role === 'asker' ? [] : [peerId])),
        );
        host.passive = new Set(
          output.peers.flatMap(({ peerId, contact }) => (contact === 'passive' ? peerId : [])),
        );
        return;
      case 'gossip':
        this.#messenger.gossip(host, output.topic, output.payload);
        return;
      case 'runFence':
        this.#runFence(host, output.run);
        return;
      case 'probePeer':
        this.#probePeer(host, output.token);
        return;
      case 'compute':
        this.#compute(host, output.token, output.input);
        return;
      case 'computeForecast':
        deliverForecast(this.#world, host, output);
        return;
      case 'watchdog':
        this.#useWatchdog(host, output.action, output.timeoutMs ?? 0);
        return;
      case 'witnessObject':
        this.#queryObjectStore(host, output.question);
        return;
      case 'answer':
        this.#respond(host, output.requestId, output.response);
        return;
      case 'log':
        this.#world.note(`${host.name}: [${output.record.level}] ${output.record.message}`);
        // An error boundary keeps the daemon running, but what it catches is still a bug.
        if (output.record.event === 'part-failed')
          this.#world.checkers.report('assertion', `${host.name}: ${output.record.fields.stack}`);
        if (output.record.event === 'unsettled')
          this.#world.checkers.report('assertion', `${host.name}: ${output.record.message}`);
        this.#world.checkers.progress.logged(output.record, this.#world.queue.nowMs);
        for (const listener of this.#world.logListeners) listener(host.name, output.record);
        return;
      default:
        return;
    }
  }

  #useWatchdog(host: SimulatedHost, action: 'arm' | 'pet' | 'disarm', timeoutMs: number): void {
    const watchdog = this.#world.watchdogs.get(host.name);
    if (!watchdog || this.#world.extras.watchdogMs === 0) return;
    if (action === 'pet') {
      watchdog.pet();
      return;
    }
    this.#world.note(`${host.name}: the watchdog is ${action}ed (${timeoutMs} ms)`);
    if (action === 'arm') watchdog.arm(timeoutMs);
    else watchdog.disarm();
    const armedTimeoutMs = action === 'arm' ? timeoutMs : null;
    this.#feedBack(host, (deliver) =>
      this.#world.queue.after(1, () => deliver((nowMs) => ({ kind: 'watchdog', nowMs, armedTimeoutMs }))),
    );
  }

  #queryObjectStore(host: SimulatedHost, question: WitnessRequest): void {
    const world = this.#world;
    // Fork the random stream lazily, so that seeds without an object store are unaffected.
    world.objects ??= new ObjectStore(world.queue, world.random.fork());
    const { action, object } = question;
    const { generation } = host;
    this.#feedBack(host, (deliver) =>
      world.objects?.query(
        host.name,
        question,
        () => host.generation === generation,
        (answer) => {
          world.note(`${host.name}: ${action} ${object.name}: ${answer.owner ?? answer.problem ?? 'nobody'}`);
          deliver((nowMs) => ({
            kind: 'witnessObject',
            nowMs,
            wallMs: host.wallMs(),
            action,
            object,
            answer,
          }));
        },
      ),
    );
  }

  #runFence(host: SimulatedHost, run: Extract<NodeOutput, { kind: 'runFence' }>['run']): void {
    if (run.action === 'off' || run.action === 'reboot') {
      this.#world.note(`${host.name}: fence ${run.action} ${run.target ?? '?'}`);
      this.#world.faultHooks?.fencingStarted(run.target ?? '?');
      this.#world.resetObserver?.fencing(host.name, run.target ?? '?');
      this.#world.observeQuorum();
      // S8 is not checked in a two-voter tie, because each voter may then fence the other without quorum (rule 9).
      const voters = host.node?.inspect().voters ?? [];
      const tie = voters.length === 2 && voters.includes(host.name) && voters.includes(run.target ?? '');
      if (!tie)
        this.#world.checkers.quorum.acts(
          host.name,
          `fencing of ${run.target ?? '?'}`,
          this.#world.queue.nowMs,
        );
    }
    this.#feedBack(host, (deliver) =>
      this.#world.fencing.run(host.name, run, (result) =>
        deliver((nowMs) => ({ kind: 'fenceResult', nowMs, wallMs: host.wallMs(), result })),
      ),
    );
  }

  /** The other voter is silent if it is off, or if either host is cut off from the network of the fence device. */
  #probePeer(host: SimulatedHost, token: number): void {
    const world = this.#world;
    const peer = host.node?.inspect().voters.find((name) => name !== host.name) ?? host.name;
    const isAway = () =>
      !world.isOn(peer) || [peer, host.name].some((name) => world.fencing.faults.outOfReach.has(name));
    const wasAway = isAway();
    this.#feedBack(host, (deliver) =>
      world.queue.after(PROBE_MS, () =>
        deliver((nowMs) => ({
          kind: 'peerProbed',
          nowMs,
          token,
          finding: wasAway && isAway() ? 'silent' : 'present',
        })),
      ),
    );
  }

  #compute(host: SimulatedHost, token: number, input: ClusterInformation): void {
    this.#world.computations++;
    this.#world.checkers.transitions.computes(this.#world.queue.nowMs);
    const result = this.#computePolicy(input);
    this.#feedBack(host, (deliver) =>
      this.#world.queue.after(0.5 + this.#world.random.exponential(MEAN_COMPUTATION_MS), () =>
        deliver((nowMs) => ({ kind: 'computed', nowMs, token, result })),
      ),
    );
  }

  /** Runs an asynchronous effect, and drops its result if the daemon has exited in the meantime. */
  #feedBack(host: SimulatedHost, run: (deliver: (make: (nowMs: number) => NodeInput) => void) => void): void {
    const generation = host.generation;
    run((make) => {
      if (host.generation === generation) host.input(make);
    });
  }

  #respond(host: SimulatedHost, requestId: number, response: ApiResponse): void {
    const key = `${host.name}/${host.generation}/${requestId}`;
    const onResponse = this.#callbacks.get(key);
    this.#callbacks.delete(key);
    // Defer the callback, so that the other outputs of this step are executed first.
    if (onResponse) this.#world.queue.after(0.1, () => onResponse(response));
  }
}
