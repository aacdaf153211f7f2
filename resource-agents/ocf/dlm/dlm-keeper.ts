// The controller process of ocf:holdfast:dlm. It connects the kernel to the daemon and outlives restarts of the daemon.
// Any unexpected error ends it. The kernel then stops all lockspaces, and the monitor reports the failure.
import { randomUUID } from 'node:crypto';
import { lookup } from 'node:dns/promises';
import { EventEmitter, once } from 'node:events';
import { openSync, writeFileSync } from 'node:fs';
import { Agent, type IncomingMessage, request } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { DlmController, type KernelAction } from '@holdfast/dlm';
import { hostOfAddress } from '@holdfast/model';
import type { ApiResponse, DlmBatchAnswer, DlmView } from '@holdfast/protocol';
import { writeRunFile } from '../../shared/processes/run-files.ts';
import type { DlmSettings } from './dlm.ts';
import { KernelEvents, tryToLock } from './kernel-events.ts';
import { changeKernel, configureCluster, listLockspaces } from './kernel-lockspaces.ts';

const RETRY_MS = 250;
/** Longer than the daemon waits for a change of the state. */
const VIEW_TIMEOUT_MS = 60_000;
/** A batch is then sent again, because the daemon would wait much longer for a response that a broken link has lost. */
const BATCH_TIMEOUT_MS = 3000;

const settings = JSON.parse(process.env.HOLDFAST_KEEPER_SETTINGS ?? '') as DlmSettings;
const connections = new Agent({ keepAlive: true });
const changes = new EventEmitter();
let lastProblem = '';

function log(message: string): void {
  console.log(`${new Date().toISOString()} ${message}`);
}

function fail(message: string): never {
  log(message);
  process.exit(1);
}

/** Sends a request to the daemon. After a failure it pauses and returns undefined. */
async function post<T>(path: string, body: unknown, timeoutMs = VIEW_TIMEOUT_MS): Promise<T | undefined> {
  let problem: string;
  try {
    const options = { socketPath: settings.socket, agent: connections, method: 'POST', path };
    const sent = request({ ...options, signal: AbortSignal.timeout(timeoutMs) });
    // An error that follows the response, such as a reset by a daemon that exits, also fails the read of the body.
    sent.on('error', () => undefined).end(JSON.stringify(body));
    const [message] = (await once(sent, 'response')) as [IncomingMessage];
    const response = (await json(message)) as ApiResponse;
    if (response.ok) return response.value as T;
    problem = response.error.message;
  } catch (error) {
    problem = `no response from the daemon: ${(error as Error).message}`;
  }
  if (problem !== lastProblem) log(problem);
  lastProblem = problem;
  await sleep(RETRY_MS);
  return undefined;
}

/** Waits until this is the only controller on the host. That of another resource may still be stopping. */
async function takeOverKernel(): Promise<void> {
  const lock = openSync(settings.lockFile, 'a', 0o600);
  if (!tryToLock(lock)) log('waiting for another ocf:holdfast:dlm resource on this node to stop');
  while (!tryToLock(lock)) await sleep(RETRY_MS);
  const names = listLockspaces().join(', ');
  if (names !== '') fail(`the kernel has lockspaces of an earlier controller (${names}): reboot the node`);
}

function carryOut(actions: readonly KernelAction[]): void {
  for (const action of actions) {
    if (action.kind === 'reply') kernel.reply(action.request, action.outcome);
    else {
      log(JSON.stringify(action));
      changeKernel(action);
    }
  }
  if (controller.phase === 'expelled')
    fail('the cluster counts this node as fenced and has taken over its locks');
  changes.emit('change');
}

async function serveKernel(): Promise<never> {
  for (;;) {
    await kernel.wait();
    // An unmount sends its last unlocks before its uevent.
    for (const each of kernel.lockRequests()) carryOut(controller.request(each));
    for (const { action, lockspace } of kernel.lockspaceEvents()) {
      if (action === 'online') controller.join(lockspace);
      else controller.leave(lockspace);
      carryOut([]);
    }
  }
}

async function followState(): Promise<never> {
  for (let isReady = false; ;) {
    const view = await post<DlmView>('/v1/dlm/view', { after: controller.version });
    if (!view) controller.reconnected();
    carryOut(view ? controller.observe(view) : []);
    if (isReady || controller.phase !== 'registered') continue;
    isReady = true;
    writeRunFile(settings.readyFile, '');
  }
}

async function submitOperations(): Promise<never> {
  for (;;) {
    const batch = controller.nextBatch();
    if (!batch) {
      await once(changes, 'change');
      continue;
    }
    const answer = await post<DlmBatchAnswer>('/v1/dlm', { batch }, BATCH_TIMEOUT_MS);
    if (answer) controller.submitted(batch, answer);
    carryOut([]);
    // A registration is repeated until the local daemon has applied it.
    if (batch.register) await sleep(RETRY_MS);
  }
}

// The agent ocf:heartbeat:lvmlockd looks for a process whose name contains dlm_controld.
process.title = 'hf_dlm_controld';
process.on('uncaughtException', (error) => fail(error.message));
process.chdir('/');
// If this process is killed, the node must be fenced.
writeFileSync('/proc/self/oom_score_adj', '-1000');

await takeOverKernel();
let first: DlmView | undefined;
while (!first) first = await post<DlmView>('/v1/dlm/view', {});
const { address } = await lookup(hostOfAddress(first.link));
configureCluster(first.clusterName);
const kernel = new KernelEvents();
const controller = new DlmController(randomUUID(), address);
carryOut(controller.observe(first));
await Promise.all([serveKernel(), followState(), submitOperations()]);
