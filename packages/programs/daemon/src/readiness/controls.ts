import { codec } from '@holdfast/model';
import type { PeerService, PeerServiceClient, PeerServices } from '../peers/peer-services.ts';
import { type CheckResult, essenceOf, unchecked } from './check-result.ts';

/*
 * A check may be stricter than the start that it stands for. Its failure therefore counts against a standby only if the
 * same check passes on the node that runs the resource.
 */

/** How long the result of a control is used. It bounds what the standbys cost the active node. */
const VALID_MS = 60_000;
const SPARE_MS = 10_000;

export type ControlKind = 'files' | 'program';

interface ControlRequest {
  readonly kind: ControlKind;
  readonly ids: readonly string[];
  /** How long the checks may take. */
  readonly timeoutMs: number;
}

/** A resource that is in neither list could not be checked. */
export interface ControlResponse {
  readonly passed: readonly string[];
  readonly failed: readonly string[];
}

/** A check that has just run on this standby. */
export interface CheckRun {
  readonly id: string;
  /** The one node that runs the resource, if there is one. */
  readonly activeNode: string | undefined;
  readonly timeoutMs: number;
  readonly result: CheckResult;
}

interface Control {
  /** The failure for which it was made. */
  readonly essence: string;
  readonly node: string;
  readonly hasPassed: boolean;
  readonly atMs: number;
}

const { count, lenient, list, oneOf, text } = codec;

const CONTROL_SERVICE: PeerService<ControlRequest, ControlResponse> = {
  protocol: '/holdfast/control-check/1',
  request: lenient({ kind: oneOf('files', 'program'), ids: list(text, Infinity), timeoutMs: count }),
  response: lenient({ passed: list(text, Infinity), failed: list(text, Infinity) }),
  timeoutMs: ({ timeoutMs }) => timeoutMs + SPARE_MS,
  needsLink: true,
};

/** Has the active nodes repeat the checks that fail here, and repeats those that fail on the standbys. */
export class Controls {
  readonly #activeNodes: PeerServiceClient<ControlRequest, ControlResponse>;
  readonly #controls = { files: new Map<string, Control>(), program: new Map<string, Control>() };
  /** The standbys fail at about the same time, so those that ask during a run share it. */
  readonly #running = new Map<string, Promise<ControlResponse>>();

  /** @param check runs checks of resources that are active here */
  constructor(
    services: Pick<PeerServices, 'offer'>,
    check: (kind: ControlKind, ids: readonly string[]) => Promise<ControlResponse>,
  ) {
    this.#activeNodes = services.offer(CONTROL_SERVICE, ({ kind, ids }) =>
      this.#running.getOrInsertComputed(`${kind} ${ids}`, (key) =>
        check(kind, ids).finally(() => this.#running.delete(key)),
      ),
    );
  }

  /** Forgets the resources that are no longer checked here. */
  keepOnly(isWatched: (id: string) => boolean): void {
    for (const controls of Object.values(this.#controls))
      for (const id of controls.keys()) if (!isWatched(id)) controls.delete(id);
  }

  /** Returns the results to report, by resource. */
  async judge(
    kind: ControlKind,
    runs: readonly CheckRun[],
    nowMs: number,
  ): Promise<Map<string, CheckResult>> {
    const controls = this.#controls[kind];
    for (const { id, result } of runs)
      if (controls.get(id)?.essence !== essenceOf(result)) controls.delete(id);
    const due = runs.filter(
      ({ id, result }) =>
        result?.state === 'unready' && nowMs - (controls.get(id)?.atMs ?? -Infinity) > VALID_MS,
    );
    for (const [node, group] of Map.groupBy(due, ({ activeNode }) => activeNode)) {
      if (node === undefined) continue;
      const timeoutMs = Math.max(...group.map((each) => each.timeoutMs));
      const response = await this.#activeNodes.ask(node, { kind, ids: group.map(({ id }) => id), timeoutMs });
      // Without an answer the last control stands, because a finding matters most when the active node is lost.
      for (const { id, result } of group) {
        const hasPassed = response?.passed.includes(id) === true;
        if (hasPassed || response?.failed.includes(id))
          controls.set(id, { essence: essenceOf(result), node, hasPassed, atMs: nowMs });
      }
    }
    return new Map(runs.map(({ id, result }) => [id, controlled(result, controls.get(id))]));
  }
}

function controlled(result: CheckResult, control: Control | undefined): CheckResult {
  if (result?.state !== 'unready' || control?.hasPassed) return result;
  return unchecked(
    control
      ? `the check fails on ${control.node} too, where it runs: ${result.reason}`
      : `no node that runs it has repeated the check: ${result.reason}`,
  );
}
