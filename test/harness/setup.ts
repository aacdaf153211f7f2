// vitest runs this file before each test file.
import { relative } from 'node:path';
import { expect } from 'vitest';
import { ROOT } from './paths.ts';
import { enterPrivateNetwork } from './private-network.ts';

if (/^test\/(cluster|browser)\//.test(relative(ROOT, expect.getState().testPath ?? '')))
  enterPrivateNetwork();
