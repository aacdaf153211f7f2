import type { ImageRequest } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { ImagePuller } from '../../src/agents/image-puller.ts';
import { ConnectedServices } from '../peers/connected-services.ts';

const REQUEST: ImageRequest = { node: 'n2', runtime: 'podman', image: 'web:2', pull: true };

/** Returns the puller of n1, whose peer n2 lacks the image and pulls it with `pull`. */
function nodes(pull: () => Promise<string | undefined>) {
  const calls: string[] = [];
  const runner = {
    run: async ({ args = [] }: { readonly args?: readonly string[] }) => {
      calls.push(args.join(' '));
      const error = args[0] === 'pull' ? await pull() : 'no such image';
      return { code: error === undefined ? 0 : 125, stdout: '', stderr: error ?? '' };
    },
  };
  const services = new ConnectedServices();
  const n2 = new ImagePuller(services.of('n2'), { runner, waitMs: 5 });
  const n1 = new ImagePuller(services.of('n1'), { runner });
  return { n1, n2, calls };
}

test('repeated requests wait for the same pull', async () => {
  let finish = (): void => undefined;
  const pulled = new Promise<undefined>((resolve) => {
    finish = () => resolve(undefined);
  });
  const { n1, calls } = nodes(() => pulled);
  expect(await n1.request(REQUEST)).toEqual({ state: 'pulling' });
  const second = n1.request(REQUEST);
  finish();
  expect(await second).toEqual({ state: 'present' });
  expect(calls).toEqual(['image inspect web:2', 'pull --quiet web:2']);
});

test('a failed pull is reported, and the next request tries again', async () => {
  const results = ['manifest unknown', undefined];
  const { n1 } = nodes(async () => results.shift());
  expect(await n1.request(REQUEST)).toEqual({ state: 'failed', problem: 'manifest unknown (exit code 125)' });
  expect(await n1.request(REQUEST)).toEqual({ state: 'present' });
});

test('nothing is pulled without permission, for an invalid name, or for an unreachable node', async () => {
  const { n1, n2, calls } = nodes(async () => undefined);
  expect(await n1.request({ ...REQUEST, pull: false })).toMatchObject({ state: 'failed' });
  expect(await n1.request({ ...REQUEST, image: '--all-tags' })).toMatchObject({ state: 'failed' });
  expect(await n2.request({ ...REQUEST, node: 'n3' })).toMatchObject({ state: 'unknown' });
  expect(calls).toEqual(['image inspect web:2']);
});
