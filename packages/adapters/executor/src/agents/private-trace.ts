import { chmodSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_TRACE_DIRECTORY, isTrue } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';

/** Closes the directory of a traced run to other users. The OCF shell library writes all parameters there. */
export function protectTrace({ class: standard, type, attributes }: AgentRun): void {
  if (standard !== 'ocf' || !isTrue(attributes.trace_ra) || attributes.trace_file) return;
  const directory = join(attributes.trace_dir || DEFAULT_TRACE_DIRECTORY, type);
  try {
    mkdirSync(directory, { recursive: true });
    chmodSync(directory, 0o700);
  } catch {
    // The agent cannot write there either, and must still run.
  }
}
