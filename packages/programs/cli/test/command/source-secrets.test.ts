import { readConfiguration } from '@holdfast/formats';
import type { HoldfastError } from '@holdfast/model';
import { expect, test } from 'vitest';
import { explainError } from '../../src/command/explain-error.ts';
import { maskError } from '../../src/command/source-secrets.ts';

function errorIn(text: string, source?: string): HoldfastError {
  try {
    readConfiguration(text, source === undefined ? {} : { source });
  } catch (error) {
    return error as HoldfastError;
  }
  throw new Error('the text is valid');
}

const USUAL = [
  'primitive p Dummy params password=s3cret op',
  'primitive p Dummy params password="s3cret s3cret',
  'primitive p Dummy params password="a\\"s3cret" op',
  'primitive p Dummy params password= s3cret op',
  'primitive p Dummy params password = s3cret',
  'primitive p Dummy params dsn="postgres://ann:s3cret@db/shop" op',
  'primitive p Dummy params password=“s3cret”',
  'primitive password=s3cret',
  'primitive p Dummy\nparams password="s3cret s3cret"',
  'primitive p Dummy\npassword=s3cret',
  'alert a slack to https://chat.example/s3cret bogus',
  'alert a slack "https://chat.example/s3cret"',
  'alert a pagerduty\nto s3cret',
  '<cib><nvpair name="password" value="s3cret" id=x/></cib>',
];

test.each([
  ...USUAL.flatMap((text) => [[text, undefined] as const, [text, 'shop.crm'] as const]),
  ['primitive p Dummy params vault=s3cret op', 'shop.crm'] as const,
  ['group g vault=s3cret,1', 'shop.crm'] as const,
])('the error in %j of %s shows no secret', (text, source) => {
  const error = errorIn(text, source);
  expect(explainError(error, text).join('\n')).not.toContain('s3cret');
  expect(JSON.stringify(maskError(error, text).error)).not.toContain('s3cret');
});

test('the caret still points at the error', () => {
  const text = 'primitive p Dummy params password=a-long-secret op interval=5s';
  const [, line = '', caret = ''] = explainError(errorIn(text, 'f'), text);
  expect(line).toContain('password=****** op');
  expect(line.slice(caret.indexOf('^'))).toBe('interval=5s');
});
