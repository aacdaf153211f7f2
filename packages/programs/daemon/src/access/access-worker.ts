// Entry point of the ACL worker thread. It replies to each message with the result of one check.
import { parentPort } from 'node:worker_threads';
import { evaluateAccess } from '@holdfast/access';
import { restorePriority } from '@holdfast/executor';
import { assert } from '@holdfast/ports';
import { ConfigurationReceiver } from '../policy/configuration-transfer.ts';
import type { AccessTask, AccessTaskDone } from './access-thread.ts';

const port = parentPort;
assert(port, 'the ACL worker must run in a worker thread');
restorePriority();
const configurations = new ConfigurationReceiver();
port.on('message', ({ id, bound, lists, question }: AccessTask) => {
  const done: AccessTaskDone = { id, verdict: evaluateAccess(configurations.take(lists), bound, question) };
  port.postMessage(done);
});
