import type { Logger } from '@holdfast/ports';

/** How long a component may take to stop before the shutdown continues without it. */
const PART_STOP_TIMEOUT_MS = 5_000;

/** Stops one component of a node. If that fails or times out, logs a warning and continues. */
export async function stopPart(logger: Logger, name: string, stop: () => Promise<void>): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<string>((resolve) => {
    timer = setTimeout(() => resolve(`timed out after ${PART_STOP_TIMEOUT_MS} ms`), PART_STOP_TIMEOUT_MS);
  });
  const problem = await Promise.race([stop().then(() => undefined, String), late]);
  clearTimeout(timer);
  if (problem === undefined) return;
  logger.log({
    level: 'warn',
    event: 'stop-incomplete',
    message: `${name} did not stop: ${problem}`,
    fields: { part: name },
  });
}
