// vitest runs this file before each test file.
import { enableCompileCache, flushCompileCache } from 'node:module';
import { join, relative } from 'node:path';
import { afterAll, expect } from 'vitest';
import { ROOT } from './paths.ts';
import { enterPrivateNetwork } from './private-network.ts';

// Each file has its own process, which would otherwise strip the types of the same sources and compile them again.
enableCompileCache(join(ROOT, 'node_modules/.cache/tests'));
afterAll(() => flushCompileCache());

if (/^test\/(cluster|browser)\//.test(relative(ROOT, expect.getState().testPath ?? '')))
  enterPrivateNetwork();
