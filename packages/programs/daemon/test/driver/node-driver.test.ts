import type { NodeInput, NodeOutput } from '@holdfast/node';
import { AssertionFailure, type StoredState, type StoreOperation } from '@holdfast/ports';
import { beforeEach, describe, expect, test } from 'vitest';
import { type DrivenCore, NodeDriver } from '../../src/driver/node-driver.ts';

const EMPTY: StoredState = { records: new Map(), entries: [] };
const log = (event: string): NodeOutput => ({
  kind: 'log',
  record: { level: 'info', event, message: '', fields: {} },
});

/** A stub core that responds according to a script and records its inputs. */
class ScriptedCore implements DrivenCore {
  readonly inputs: NodeInput[] = [];
  deadlineMs = Infinity;
  script: (input: NodeInput) => NodeOutput[] = () => [];

  step(input: NodeInput): readonly NodeOutput[] {
    this.inputs.push(input);
    return this.script(input);
  }
  nextDeadlineMs(): number {
    return this.deadlineMs;
  }
  get kinds(): string[] {
    return this.inputs.map((input) => input.kind);
  }
}

let core: ScriptedCore;
let done: string[];
let nowMs: number;
let writes: StoreOperation[][];
let finishWrite: (() => void)[];
let driver: NodeDriver;

beforeEach(() => {
  core = new ScriptedCore();
  done = [];
  nowMs = 1000;
  writes = [];
  finishWrite = [];
  const runner = (name: string) => ({
    start: async () => undefined,
    run: (run: { runId: number }) => void done.push(`${name} ${run.runId}`),
    cancel: (runId: number) => void done.push(`cancel ${runId}`),
    stop: async () => undefined,
  });
  driver = new NodeDriver({
    core,
    ports: {
      store: {
        load: async () => EMPTY,
        write: (batch) => {
          done.push('write');
          writes.push([...batch]);
          return new Promise((resolve) => finishWrite.push(resolve));
        },
        close: async () => undefined,
      },
      agents: runner('agent'),
      fences: runner('fence'),
      watchdog: {
        arm: async (timeoutMs) => timeoutMs,
        pet: () => void done.push('pet'),
        disarm: async () => undefined,
      },
      objects: { ask: async () => ({}) },
      probe: { watch: () => undefined, probe: async () => 'present' },
      policy: {
        compute: (token) => void done.push(`compute ${token}`),
        prepare: () => undefined,
        computeForecast: () => undefined,
        keep: () => undefined,
      },
      peers: {
        send: (to, _, link) => void done.push(`send ${to} ${link ?? 'best'}`),
        publish: (topic) => void done.push(`publish ${topic}`),
        setPeers: (peers) => void done.push(`peers ${peers.length}`),
      },
      logger: { log: (record) => void done.push(`log ${record.event}`) },
      clock: { nowMs: () => nowMs, wallMs: () => 7 },
    },
    onExit: ({ reason }) => void done.push(`exit ${reason}`),
    onFatal: (error) => void done.push(`fatal ${(error as Error).message}`),
    guard: (_part, work) => work(),
    onStatus: () => undefined,
    onActivity: () => void done.push('activity'),
    onConfigured: () => undefined,
  });
});

const result = (runId: number): NodeInput => ({
  kind: 'agentResult',
  nowMs,
  wallMs: 7,
  result: { runId, rcCode: 0, opStatus: 0, execTimeMs: 1, queueTimeMs: 0 },
});

describe('member driver', () => {
  test('executes the outputs of a step in order', () => {
    core.script = () => [
      { kind: 'send', to: 'n2', link: 1, message: {} },
      { kind: 'gossip', topic: 'status', payload: {} },
      { kind: 'peers', peers: [] },
      log('x'),
    ];
    driver.feed({ kind: 'tick', nowMs, wallMs: 7 });
    expect(done).toEqual(['send n2 1', 'publish status', 'peers 0', 'log x', 'activity']);
  });

  test.each([
    { behavior: 'keeps up with heartbeats', kind: 'membership', handled: 185 },
    { behavior: 'keeps its time budget for forwarded requests', kind: 'request', handled: 40 },
  ])('$behavior if each turn brings more than the budget allows', async ({ kind, handled }) => {
    core.script = () => {
      nowMs += 8;
      return [];
    };
    const message = { parts: [{ kind, body: { type: 'heartbeat' } }] };
    for (let turn = 0; turn < 20; turn += 1) {
      for (let count = 0; count < 10; count += 1)
        driver.feed({ kind: 'message', nowMs, from: 'n2', link: 0, message });
      await new Promise((resolve) => setImmediate(resolve));
    }
    await driver.stop();
    expect(core.inputs).toHaveLength(handled);
  });

  test('keeps up with other messages if reading takes most of each turn', async () => {
    core.script = () => {
      nowMs += 8;
      return [];
    };
    const message = { parts: [{ kind: 'reportReceived' }] };
    for (let turn = 0; turn < 20; turn += 1) {
      nowMs += 160;
      for (let count = 0; count < 10; count += 1)
        driver.feed({ kind: 'message', nowMs, from: 'n2', link: 0, message });
      await new Promise((resolve) => setImmediate(resolve));
    }
    await driver.stop();
    expect(core.inputs.length).toBeGreaterThanOrEqual(190);
  });

  test('defers queued inputs to the next turn of the event loop if the current one has taken long', async () => {
    core.script = () => {
      nowMs += 8;
      return [];
    };
    for (let number = 1; number <= 5; number += 1) {
      driver.feed({ kind: 'message', nowMs, from: 'n2', link: 0, message: number });
    }
    const steps: number[] = [];
    for (let turn = 0; turn < 4; turn += 1) {
      await new Promise((resolve) => setImmediate(resolve));
      steps.push(core.inputs.length);
    }
    expect(steps).toEqual([2, 4, 5, 5]);
    const order = core.inputs.map((input) => (input.kind === 'message' ? input.message : input.kind));
    expect(order).toEqual([1, 2, 3, 4, 5]);
  });

  test('feeds `persisted` only once the batch is on disk, and combines batches into one write', async () => {
    let token = 0;
    core.script = (input) =>
      input.kind === 'agentResult'
        ? [{ kind: 'persist', token: ++token, batch: [{ op: 'delete', key: `k${token}` }] }]
        : [];
    for (let run = 1; run <= 3; run += 1) driver.feed(result(run));
    await settle();
    expect(writes).toHaveLength(1);
    driver.feed(result(4));
    driver.feed(result(5));
    expect(core.kinds).not.toContain('persisted');
    finishWrite[0]?.();
    await settle();
    expect(core.inputs.filter((input) => input.kind === 'persisted').map((input) => input.token)).toEqual([
      1, 2, 3,
    ]);
    expect(writes[1]).toHaveLength(2);
    finishWrite[1]?.();
    await driver.stop();
  });

  test("sends a step's messages before it prepares the step's write", async () => {
    core.script = () => [
      { kind: 'persist', token: 1, batch: [{ op: 'delete', key: 'k' }] },
      { kind: 'send', to: 'n2', message: {} },
    ];
    driver.feed({ kind: 'tick', nowMs, wallMs: 7 });
    // Like a real link, this sends one microtask after the frames were handed over.
    queueMicrotask(() => done.push('left'));
    await settle();
    expect(done.filter((each) => each !== 'activity')).toEqual(['send n2 best', 'left', 'write']);
  });

  test('processes a due tick before the inputs that queued up during a pause', async () => {
    core.deadlineMs = 1100;
    core.script = (input) => {
      if (input.kind === 'tick') core.deadlineMs = input.nowMs + 100;
      return [];
    };
    nowMs = 31_000;
    driver.feed({ kind: 'message', nowMs, from: 'n1', link: 0, message: {} });
    await settle();
    expect(core.inputs.map((input) => [input.kind, input.nowMs])).toEqual([
      ['tick', 31_000],
      ['message', 31_000],
    ]);
    expect(done).toContain('log tick-late');
  });

  test('does not report a deadline as late that had passed when the node set it', async () => {
    core.script = (input) => {
      core.deadlineMs = input.kind === 'tick' ? Infinity : 0;
      return [];
    };
    nowMs = 31_000;
    driver.feed(result(1));
    driver.feed(result(2));
    await expect.poll(() => core.kinds).toEqual(['agentResult', 'tick', 'agentResult', 'tick']);
    expect(done).not.toContain('log tick-late');
  });

  test('batches the messages of one turn, but processes a result and the queued inputs immediately', async () => {
    driver.feed({ kind: 'message', nowMs, from: 'n1', link: 0, message: {} });
    driver.feed({ kind: 'message', nowMs, from: 'n2', link: 0, message: {} });
    expect(core.kinds).toEqual([]);
    await settle();
    expect(core.kinds).toEqual(['message', 'message']);
    driver.feed({ kind: 'message', nowMs, from: 'n1', link: 0, message: {} });
    driver.feed(result(1));
    expect(core.kinds.slice(2)).toEqual(['message', 'agentResult']);
    await driver.stop();
  });

  test("ticks when the node's deadline is reached", async () => {
    nowMs = 0;
    const began = Date.now();
    core.deadlineMs = 20;
    core.script = (input) => {
      if (input.kind === 'tick') core.deadlineMs = Infinity;
      return [];
    };
    driver.start(EMPTY);
    while (!core.kinds.includes('tick') && Date.now() - began < 2000) {
      nowMs = Date.now() - began;
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
    expect(core.kinds).toEqual(['start', 'tick']);
    expect(core.inputs[1]?.nowMs).toBeGreaterThanOrEqual(20);
  });

  test('does not busy-loop on a deadline beyond the maximum timer delay of Node.js', async () => {
    core.deadlineMs = nowMs + 2 ** 40;
    let asked = 0;
    core.nextDeadlineMs = () => {
      asked += 1;
      return core.deadlineMs;
    };
    driver.start(EMPTY);
    await new Promise((resolve) => setTimeout(resolve, 30));
    expect(asked).toBeLessThan(4);
    await driver.stop();
  });

  test('matches each response to its request by id, even if it comes within the same step', async () => {
    core.script = (input) =>
      input.kind === 'request'
        ? [{ kind: 'answer', requestId: input.requestId, response: { ok: true, value: input.requestId } }]
        : [];
    const [first, second] = await Promise.all([
      driver.request({ kind: 'status' }),
      driver.request({ kind: 'status' }),
    ]);
    expect([first, second]).toEqual([
      { ok: true, value: 1 },
      { ok: true, value: 2 },
    ]);
  });

  test('treats an assertion failure in the node as fatal and feeds nothing afterwards', () => {
    core.script = () => {
      throw new AssertionFailure('two leaders in one term');
    };
    driver.feed({ kind: 'tick', nowMs, wallMs: 7 });
    driver.feed({ kind: 'tick', nowMs, wallMs: 7 });
    expect(done).toEqual(['fatal two leaders in one term']);
    expect(core.inputs).toHaveLength(1);
  });

  test('feeds nothing after an exit output, but executes the rest of that step', () => {
    core.script = () => [{ kind: 'exit', clean: true, reason: 'left' }, log('after')];
    driver.feed({ kind: 'tick', nowMs, wallMs: 7 });
    driver.feed({ kind: 'tick', nowMs, wallMs: 7 });
    expect(done).toEqual(['exit left', 'log after', 'activity']);
  });

  test('reports the armed watchdog timeout to the node', async () => {
    core.script = (input) =>
      input.kind === 'start' ? [{ kind: 'watchdog', action: 'arm', timeoutMs: 5000 }] : [];
    driver.start(EMPTY);
    await settle();
    expect(core.inputs.at(-1)).toMatchObject({ kind: 'watchdog', armedTimeoutMs: 5000 });
  });
});

async function settle(): Promise<void> {
  for (let turn = 0; turn < 3; turn += 1) await new Promise((resolve) => setImmediate(resolve));
}
