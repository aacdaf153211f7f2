// Entry point of the policy thread. It replies to each computation; forecasts yield to computations.
import { parentPort } from 'node:worker_threads';
import { restorePriority } from '@holdfast/executor';
import { packText, writeInput } from '@holdfast/history';
import type { ClusterInformation } from '@holdfast/model';
import { failedPolicyAnswer, type PolicyAnswer, policyAnswer } from '@holdfast/node';
import { assert } from '@holdfast/ports';
import {
  computePreview,
  computeStableTransition,
  executionDate,
  type InactiveResource,
  inactiveAfterLoss,
  injectEvents,
  previewLines,
} from '@holdfast/what-if';
import { ConfigurationReceiver } from './configuration-transfer.ts';
import type { PolicyReply, PolicyRequest } from './policy-messages.ts';
import { type ComputedTransition, isPreparedFor } from './prepared-transition.ts';
import { StatusReceiver } from './status-transfer.ts';

const port = parentPort;
assert(port, 'the policy worker must run in a worker thread');
restorePriority();
const configurations = new ConfigurationReceiver();
const statuses = new StatusReceiver();
/** The token of the latest forecast. Older forecasts are abandoned. */
let forecast = 0;
/** The latest computation's input, in case it is to be saved. Only one is kept, as inputs can be large. */
let newest: { readonly token: number; readonly input: ClusterInformation } | undefined;
/** The transition that was computed in advance, until the next computation. */
let prepared: ComputedTransition | undefined;
/** The inputs that wait for the names of their private parameters, by transition. */
const held = new Map<string, ClusterInformation>();
port.on('message', (job: PolicyRequest) => {
  if (job.kind === 'pack') {
    const input = held.get(job.transition);
    held.delete(job.transition);
    if (input) packInSteps(job.transition, writeInput(input, job.privateNames));
    return;
  }
  const startMs = performance.now();
  if (job.kind === 'keep') {
    if (newest?.token === job.token) held.set(job.transition, newest.input);
    return;
  }
  if (job.kind === 'plan') {
    const { now, after = now, events } = job;
    const then = injectEvents(after, events, executionDate(now) ?? 0).information;
    const plan = computePreview(now, then);
    reply({ kind: 'plan', plan, lines: previewLines(plan) });
    return;
  }
  // An error here is deliberately not caught: it kills the thread, and the replacement is sent the full state.
  const configuration = configurations.take(job.lists);
  const input = { ...job.input, configuration, status: statuses.take(job.status) };
  if (job.kind === 'prepare') {
    prepared = { input, result: compute(input) };
    return;
  }
  const { token } = job;
  if (job.kind === 'forecast') {
    forecast = token;
    runForecast(token, inactiveAfterLoss(input, job.lost));
    return;
  }
  const { input: used, result } =
    prepared && isPreparedFor(prepared, input) ? prepared : { input, result: compute(input) };
  prepared = undefined;
  newest = { token, input: used };
  reply({ kind: 'compute', token, result, durationMs: Math.round(performance.now() - startMs) });
});

function reply(done: PolicyReply): void {
  port?.postMessage(done);
}

/** Runs a forecast one step per event loop turn. An input that the engine rejects gets no forecast. */
function runForecast(token: number, steps: Generator<undefined, InactiveResource[]>): void {
  setImmediate(() => {
    if (token !== forecast) return;
    try {
      const { done, value } = steps.next();
      if (done) reply({ kind: 'forecast', token, idle: value });
      else runForecast(token, steps);
    } catch {
      steps.return([]);
    }
  });
}

/** Serializes an input one step per event loop turn, then compresses it. */
function packInSteps(transition: string, steps: Generator<undefined, string>): void {
  setImmediate(() => {
    const { done, value } = steps.next();
    if (!done) {
      packInSteps(transition, steps);
      return;
    }
    packText(value).then(
      (packed) => reply({ kind: 'keep', transition, packed }),
      () => undefined,
    );
  });
}

/** Computes a transition. An engine error is returned as the result, since the next input may be valid. */
function compute(input: ClusterInformation): PolicyAnswer {
  try {
    return policyAnswer(computeStableTransition(input));
  } catch (error) {
    return failedPolicyAnswer(error);
  }
}
