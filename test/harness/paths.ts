import { join, resolve } from 'node:path';

/** Root of the repository. */
export const ROOT = join(import.meta.dirname, '../..');

/** The directory of the cases recorded from Pacemaker, crmsh and pcs. It is not part of the repository. */
export const RECORDED_CASES = resolve(process.env.HOLDFAST_SHARED ?? join(ROOT, '../shared'));

export const FENCE_AGENTS = join(import.meta.dirname, 'fence-agents');
export const TEST_AGENTS = join(import.meta.dirname, 'resource-agents');

/** The bundled command line. */
export const HOLDFAST = join(ROOT, 'packages/cli/dist/bundle/holdfast');
