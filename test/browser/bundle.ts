import { join } from 'node:path';
import { build } from 'esbuild';

const ROOT = join(import.meta.dirname, '../..');

/** The entry point of the bundle, which lets a web page parse, simulate and format a CIB. */
const ENTRY = `
import { formatCib, parseCib } from '@holdfast/formats';
import * as policy from '@holdfast/policy-engine';
import { simulateDocument } from '@holdfast/what-if';
globalThis.holdfast = { formatCib, parseCib, policy };
globalThis.simulateText = (text) => JSON.stringify(simulateDocument(text));
`;

/** Bundles the policy engine into one script without imports. Fails if it needs a Node API. */
export async function bundleForBrowser(): Promise<string> {
  const result = await build({
    stdin: { contents: ENTRY, resolveDir: join(ROOT, 'packages/programs/cli'), loader: 'ts' },
    absWorkingDir: ROOT,
    bundle: true,
    write: false,
    platform: 'browser',
    format: 'iife',
    target: 'es2022',
    conditions: ['source'],
    minify: true,
    legalComments: 'none',
    logLevel: 'silent',
  });
  return result.outputFiles[0]?.text ?? '';
}
