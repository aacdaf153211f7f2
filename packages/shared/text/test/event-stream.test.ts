import { expect, it } from 'vitest';
import { EventStreamParser } from '../src/event-stream.ts';

const ODD = '\u2028\u2029\u0085\v\f\0\ufeff';
const STREAM = `: comment\n\nevent: view\ndata: a${ODD}b\n\ndata:one\ndata\ndata:  two\n\n`;

it.each(['\n', '\r\n', '\r'])('parses lines that end with %j, wherever the stream is split', (end) => {
  const text = STREAM.replaceAll('\n', end);
  for (let at = 0; at <= text.length; at++) {
    const parser = new EventStreamParser();
    expect([text.slice(0, at), '', text.slice(at)].flatMap((part) => parser.push(part))).toEqual([
      { event: 'view', data: `a${ODD}b` },
      { event: 'message', data: 'one\n\n two' },
    ]);
    expect(parser.pendingChars).toBe(0);
  }
});

it('holds an event back until its empty line, and counts its size', () => {
  const parser = new EventStreamParser();
  expect(parser.push('data: 123\ndata: 4')).toEqual([]);
  expect(parser.pendingChars).toBe(11);
});
