import { HoldfastError } from '@holdfast/client';
import { expect, it } from 'vitest';
import { errorText } from '../../src/server/error-text.ts';

it.each([
  [
    new HoldfastError('CONFIG_UNSUPPORTED', { problem: 'web: did you mean ip?' }),
    'web: did you mean ip? Nothing was applied.',
  ],
  [new HoldfastError('CONFIG_INVALID', { problem: 'x' }), 'Invalid configuration: x. Nothing was applied.'],
  [
    new HoldfastError('CONFIG_CONFLICT', { id: 'web', expected: 8, actual: 9 }),
    'Object web was modified concurrently.',
  ],
])('words %s as sentences', (error, text) => expect(errorText(error)).toBe(text));
