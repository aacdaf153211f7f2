// A stub policy thread that behaves as its input specifies, for testing the daemon's side.
import { parentPort, resourceLimits } from 'node:worker_threads';

parentPort.on('message', ({ token, input }) => {
  const { behave, value } = input;
  if (behave === 'hang') for (;;);
  if (behave === 'crash') throw new Error('out of order');
  if (behave === 'leave') process.exit(3);
  if (behave === 'grow') {
    const held = [];
    for (;;) held.push(new Array(100_000).fill(token));
  }
  const told = behave === 'measure' ? resourceLimits.maxYoungGenerationSizeMb : value;
  const result = { graph: { header: {}, synapses: [] }, summary: [told], reasons: {}, explanation: null };
  parentPort.postMessage({ token, result, durationMs: 0 });
});
