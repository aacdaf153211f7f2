import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Machines, powerSocketOf } from '../src/machines/serve-containers.ts';

vi.mock('../src/machines/run-program.ts', () => ({ runProgram: async () => '', runArgv: async () => '' }));
vi.mock('../src/machines/systemd-container.ts', () => ({
  changeImage: async () => undefined,
  SystemdContainer: class {
    name = '';
    poweredOn = false;
    constructor(name: string) {
      this.name = name;
    }
    powerOn = async () => Object.assign(this, { poweredOn: true });
    powerOff = async () => Object.assign(this, { poweredOn: false });
  },
}));

test('a node that is cut off cannot use the fence device until it is healed or reset', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-dev-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  await new Machines({ directory, folders: [], names: ['n1', 'n2'], image: '', diskMib: 0 }).open();
  const send = (order: string) => {
    const socket = connect(powerSocketOf(directory));
    socket.write(`${order}\n`);
    return text(socket);
  };
  for (const remedy of [['heal n1'], ['off n1 n2', 'on n1 n2']]) {
    await send('cut n1');
    expect(await send('off n2 n1')).toBe('n1 is disconnected from the network');
    expect(await send('status n2')).toBe('on');
    for (const order of remedy) expect(await send(order)).toBe('ok');
    expect(await send('status n2 n1')).toBe('on');
  }
});
