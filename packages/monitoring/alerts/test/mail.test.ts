// @module-tag system

import { type AddressInfo, createServer, type Server } from 'node:net';
import { hostname } from 'node:os';
import { createInterface } from 'node:readline';
import { afterEach, expect, test, vi } from 'vitest';
import { sendMail } from '../src/program/mail.ts';
import type { AlertMessage, RefusedAddresses } from '../src/program/message.ts';
import { incidentMessage, OPEN, RESOLVED } from './incident-fixtures.ts';

vi.mock('node:os', async (original) => {
  const os = await original<typeof import('node:os')>();
  return { ...os, hostname: () => 'short' };
});

let server: Server | undefined;
afterEach(() => void server?.close());

/** The replies to RCPT TO, by the local part of the address. Other addresses are accepted. */
const REPLIES: Readonly<Record<string, string>> = {
  gone: '550 no such user',
  busy: '450 try later',
  many: '552 too many recipients',
};

/** Starts an SMTP server. `send` resolves with the error message, or undefined on success. */
async function mailServer({ refusedName = '' } = {}) {
  const commands: string[] = [];
  const content: string[] = [];
  const refusals: RefusedAddresses[] = [];
  server = createServer((socket) => {
    let isContent = false;
    let name = '';
    const replyTo = (command: string): string => {
      name = /^EHLO (.*)/.exec(command)?.[1] ?? name;
      const [, user] = /^RCPT TO:<(\w+)@/.exec(command) ?? [];
      if (user === undefined) return command === 'DATA' ? '354 go on' : '250 ok';
      return name === refusedName ? '504 need fully-qualified hostname' : (REPLIES[user] ?? '250 ok');
    };
    socket.write('220 test\r\n');
    const lines = createInterface({ input: socket, crlfDelay: Number.POSITIVE_INFINITY });
    lines.on('error', () => undefined);
    lines.on('line', (line) => {
      if (isContent && line !== '.') return void content.push(line);
      commands.push(line);
      isContent = line === 'DATA';
      socket.write(`${replyTo(line)}\r\n`);
    });
  });
  await new Promise<void>((resolve) => server?.listen(0, '127.0.0.1', resolve));
  const attributes = { server: `127.0.0.1:${(server.address() as AddressInfo).port}` };
  const send = (recipient: string, text = 'lost', more: Pick<AlertMessage, 'addresses'> = {}) => {
    const events = [{ id: 'n1-1', kind: 'node', atMs: 0, node: 'n2', text, fields: {} }];
    const message = { by: 'mail', recipient, attributes, cluster: 'shop', member: 'n1', events } as const;
    const sending = sendMail({ ...message, ...more }, (refused) => void refusals.push(refused));
    return sending.catch((error: Error) => error.message);
  };
  return { send, attributes, commands, content, refusals };
}

test('a mail that some addresses refuse is a failure that names them', async () => {
  const { send, refusals, commands } = await mailServer();
  expect(await send('ops@example.com, gone@example.com, Busy <busy@example.com>')).toBe(
    'gone@example.com was rejected (550 no such user); busy@example.com was deferred (450 try later); ' +
      'the other addresses were accepted',
  );
  expect(refusals).toEqual([{ deferred: ['busy@example.com'], rejected: ['gone@example.com'] }]);
  expect(commands).toContain('DATA');
});

test('temporary and permanent refusals are told apart when every address is refused', async () => {
  const { send, refusals } = await mailServer();
  expect(await send('gone@example.com,many@example.com')).not.toContain('accepted');
  expect(refusals).toEqual([{ deferred: ['many@example.com'], rejected: ['gone@example.com'] }]);
});

test('a retry is sent only to the addresses that lack the mail', async () => {
  const { send, commands, content } = await mailServer();
  const addresses = ['dba@example.com'];
  expect(await send('ops@example.com, dba@example.com', 'lost', { addresses })).toBeUndefined();
  expect(commands.filter((line) => line.startsWith('RCPT'))).toEqual(['RCPT TO:<dba@example.com>']);
  expect(content).toContain('To: ops@example.com, dba@example.com');
});

test.each(['x'.repeat(1100), 'ü'.repeat(600)])('a subject with a long word is folded (%#)', async (word) => {
  const { send, content } = await mailServer();
  expect(await send('ops@example.com', word)).toBeUndefined();
  const headers = content.slice(0, content.indexOf(''));
  expect(headers.filter((line) => line.length > 78)).toEqual([]);
  const words = [...headers.join('').matchAll(/=\?UTF-8\?B\?(.*?)\?=/g)];
  const decoded = words.map(([, text = '']) => Buffer.from(text, 'base64').toString());
  expect(decoded.join('')).toBe(`[shop] ${word}`);
});

test("EHLO has the host's name, or an address literal if the server refuses a name without a domain", async () => {
  const { send, commands, refusals } = await mailServer({ refusedName: hostname() });
  expect(await send('ops@example.com')).toBeUndefined();
  const greetings = commands.filter((line) => line.startsWith('EHLO'));
  expect(greetings).toEqual(['EHLO short', expect.stringMatching(/^EHLO .*\./)]);
  expect(refusals).toEqual([]);
});

test('an incident gives one mail, and a reply to it from another node when it is resolved', async () => {
  const { attributes, content } = await mailServer();
  const to = { by: 'mail', recipient: 'ops@example.com', attributes } as const;
  await sendMail(incidentMessage(OPEN, to), () => undefined);
  expect(content.splice(0)).toEqual(
    expect.arrayContaining([
      'Subject: [shop] CRITICAL: app is not running',
      'Message-ID: <i4k7m2p-opened@u-1.holdfast>',
      'app is not running',
      'Cause: start failed on n1',
      'Next step: holdfast resource why app',
      'Since: 2023-11-14T22:13:20.000Z',
      'Details: holdfast history incident i4k7m2p',
      'Runbook: /usr/share/doc/holdfast/runbooks/service-does-not-start.md',
    ]),
  );
  const resources = Array.from({ length: 500 }, () => 'r');
  await sendMail(incidentMessage({ ...RESOLVED, resources }, { ...to, member: 'n2' }), () => undefined);
  expect(content.join('\n').replaceAll('=\n', '').split('\n')).toEqual(
    expect.arrayContaining([
      'Subject: [shop] RESOLVED after 3 min 20 s: app is not running',
      'Message-ID: <i4k7m2p-resolved@u-1.holdfast>',
      'In-Reply-To: <i4k7m2p-opened@u-1.holdfast>',
      'Duration: 3 min 20 s',
      'Nodes: n1, n2',
      expect.stringMatching(/^Resources: r, .* and 481 more$/),
    ]),
  );
});
