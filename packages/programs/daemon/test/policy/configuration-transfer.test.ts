import { type Configuration, EMPTY_CONFIGURATION } from '@holdfast/model';
import { expect, test } from 'vitest';
import { ConfigurationReceiver, ConfigurationSender } from '../../src/policy/configuration-transfer.ts';

const tags = Array.from({ length: 1000 }, (_, at) => ({ id: `t${at}`, members: [`r${at}`] }));
const nodes = ['n1', 'n2'].map((name) => ({ id: name, name, attributes: [], utilization: [] }));
const first = { ...EMPTY_CONFIGURATION, tags, nodes } as unknown as Configuration;

test('a configuration is received as sent, and unchanged lists are not sent again', () => {
  const sender = new ConfigurationSender();
  const receiver = new ConfigurationReceiver();
  const sent = sender.lists(first);
  expect(sent.tags?.length).toBe(5);
  expect(receiver.take(sent)).toEqual(first);
  const second: Configuration = { ...first, tags: first.tags.slice(1) };
  const update = sender.lists(second);
  expect(Object.keys(update)).toEqual(['tags']);
  expect(receiver.take(update)).toEqual(second);
  expect(sender.lists({ ...second })).toEqual({});
  expect(receiver.take({})).toEqual(second);
});

test('a list that becomes empty is also emptied on the receiver', () => {
  const sender = new ConfigurationSender();
  const receiver = new ConfigurationReceiver();
  receiver.take(sender.lists(first));
  const none: Configuration = { ...first, tags: [] };
  expect(receiver.take(sender.lists(none))).toEqual(none);
});
