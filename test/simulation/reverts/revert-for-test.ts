// A setup file for vitest. It reverts each fix of `SCRIPTED_FIXES` while the test that the fix names is running.
import { beforeEach } from 'vitest';
import { hasPatches, installPatches, selectRevertedFix } from './patches.ts';
import { SCRIPTED_FIXES } from './scripted-fixes.ts';

if (!hasPatches()) installPatches(SCRIPTED_FIXES);

beforeEach(({ task }) => {
  const fullName = task.fullTestName.replaceAll(' > ', ' ');
  const [name = ''] = Object.entries(SCRIPTED_FIXES).find(([, { test }]) => fullName.includes(test)) ?? [];
  selectRevertedFix(name);
});
