import type { SpawnerClient } from '../spawner/spawner-client.ts';
import type { Query } from './invocation.ts';

/** Total time for the queries about one failure. Recovery waits for them, and they normally take about 50 ms. */
const TIMEOUT_MS = 500;
const LIMITS = { graceMs: 100, killWaitMs: 1000, maxOutputBytes: 16_384 } as const;

/** Returns a function that runs the queries about one failure. All of its calls share one timeout. */
export function failureQuery(spawner: SpawnerClient): Query {
  const deadlineMs = performance.now() + TIMEOUT_MS;
  return (file, args) =>
    new Promise((resolve) => {
      const timeoutMs = Math.round(deadlineMs - performance.now());
      if (timeoutMs <= 0) {
        resolve('');
        return;
      }
      // The spawner reports only after it has killed the program, which may take longer.
      const timer = setTimeout(() => resolve(''), timeoutMs);
      spawner.run({ file, args, env: {}, timeoutMs, ...LIMITS }, ({ code, stdout }) => {
        clearTimeout(timer);
        resolve(code === 0 ? stdout : '');
      });
    });
}
