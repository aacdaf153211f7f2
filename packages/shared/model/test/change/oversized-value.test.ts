import { expect, test } from 'vitest';
import { decodeOrThrow } from '../../src/json/change-codec.ts';
import { lenient, text } from '../../src/json/codec.ts';
import { LIMITS } from '../../src/limits.ts';

const decode = (value: unknown) => () => decodeOrThrow(lenient({ value: text }), { value }, 'change');

test('a value that is too long is not blamed on the version of the client', () => {
  expect(decode('x'.repeat(LIMITS.valueLength + 1))).toThrow(
    expect.objectContaining({
      message: 'invalid change: change.value is longer than 262144 characters',
      action: 'shorten it',
    }),
  );
  expect(decode(1)).toThrow(expect.objectContaining({ action: expect.stringContaining('same version') }));
});
